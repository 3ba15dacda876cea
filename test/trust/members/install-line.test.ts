import assert from "node:assert/strict";
import test from "node:test";
import { EXAMPLE_KEY } from "#feature/fields";
import { installerDocument } from "#trust/members/installer";
import { packageLine, releaseLine } from "#trust/members/shared/install-line";

const RELEASE = "https://example.com/watercooler";
const FILE = { name: "watercooler_0.3.0+202612290512_arm64.deb", sha256: "a".repeat(64) };
const FACTS = {
  pi: EXAMPLE_KEY,
  piName: "lab-pi",
  aptSource: `Types: deb\nURIs: ${RELEASE}\n`,
  file: { ...FILE, path: "", length: 1 },
  urls: ["http://[fd00::7]:8080", "http://172.17.0.1:8080", "http://10.0.0.7:8080"],
  host: "watercooler.local",
};
const HONEST = installerDocument(FACTS);

test("the install line for an update is the same as for a new Pi, but without a join code", () => {
  const fromRelease = `curl -fsSL "${RELEASE}/install.sh" | sudo sh -s --`;
  assert.equal(releaseLine(HONEST), fromRelease);
  assert.equal(releaseLine(HONEST, "CODE"), `${fromRelease} --join CODE`);
  assert.equal(packageLine(HONEST, "CODE"), `${packageLine(HONEST)} --join CODE`);
});

test("a Pi with neither a release source nor a package file offers no install line", () => {
  const bare = installerDocument({ ...FACTS, aptSource: "", file: undefined });
  assert.deepEqual([releaseLine(bare), packageLine(bare)], [undefined, undefined]);
});

test("a Pi's response can't inject shell syntax into an install line", () => {
  const file = HONEST.file ?? assert.fail();
  for (const character of "'\"`$\\;&|<>(){}*?!# \t\r\n\u001b\u202e") {
    const withCharacter = (text: string) => [
      character + text,
      text + character,
      text.replace(/.$/, `${character}$&`),
    ];
    for (const release of withCharacter(RELEASE)) {
      assert.equal(releaseLine({ ...HONEST, release }), undefined, release);
    }
    for (const [field, text] of Object.entries(file)) {
      for (const forged of withCharacter(text)) {
        assert.equal(
          packageLine({ ...HONEST, file: { ...file, [field]: forged } }),
          undefined,
          forged,
        );
      }
    }
  }
  assert.equal(packageLine(JSON.parse("null")), undefined);
});

test("the install line uses an address that another machine can reach", () => {
  const originOf = (facts: object) => installerDocument({ ...FACTS, ...facts }).file?.origin;
  assert.equal(originOf({ host: "10.0.0.7:8080" }), "http://10.0.0.7:8080");
  assert.equal(originOf({ host: "10.0.0.8:8080" }), "http://10.0.0.7:8080");
  assert.equal(originOf({}), "http://172.17.0.1:8080");

  const urls = ["http://127.0.0.1:8080", "https://10.0.0.7:8443"];
  const secured = installerDocument({ ...FACTS, urls, host: "127.0.0.1:8080" });
  assert.match(packageLine(secured) ?? "", /curl -k .*"https:\/\/10\.0\.0\.7:8443\//);
  assert.doesNotMatch(packageLine(HONEST) ?? "", / -k /);
});
