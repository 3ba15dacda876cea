import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Creates a self-signed certificate for pi.office.example, *.lab.example and 127.0.0.1. */
export function opensslCertificate(folder: string, name: string, days: number) {
  const files = {
    certificate_file: join(folder, `${name}.crt`),
    key_file: join(folder, `${name}.key`),
  };
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -days ${days}`;
  const names = "subjectAltName=DNS:pi.office.example,DNS:*.lab.example,IP:127.0.0.1";
  const more = ["-addext", names, "-out", files.certificate_file, "-keyout", files.key_file];
  execFileSync("openssl", [...request.split(" "), ...more], { stdio: "pipe" });
  return files;
}

/** Creates a certificate as a device has it, which nobody trusts and which names no address. */
export function privateCertificate(): { readonly cert: string; readonly key: string } {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=device";
  const words = [...request.split(" "), "-keyout", "-"];
  // The output holds both the key and the certificate, and Node.js picks the part that it needs.
  const pem = execFileSync("openssl", words, { encoding: "utf8", stdio: "pipe" });
  return { cert: pem, key: pem };
}
