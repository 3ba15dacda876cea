# Dependabot can't update the Node.js inside the Debian package. The workflow "Advisories" reports
# when deploy/deb/node.sha256 needs a newer version.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # Malicious releases are usually withdrawn within days. Security updates don't wait.
    cooldown:
      default-days: 7
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The types describe the oldest Node.js that we support.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
