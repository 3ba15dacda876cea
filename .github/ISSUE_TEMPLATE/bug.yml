name: Bug report
description: Tell us about something that doesn't work as it should.
body:
  - type: markdown
    attributes:
      value: >-
        Anyone can read this issue, so remove any names and addresses that you want to keep private.
        **Never attach a backup**, because it contains your office's keys and passwords. To report
        a security problem privately, follow `SECURITY.md` instead of using this form.
  - type: textarea
    id: steps
    attributes:
      label: What did you do?
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: What did you expect, and what happened instead?
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Watercooler version
      description: Run `watercooler --version` to see it.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of the doctor command
      description: Run `sudo watercooler doctor` on the affected Pi, and paste the output here.
      render: text
  - type: textarea
    id: log
    attributes:
      label: Relevant lines from the log
      description: The section "Read the logs" in `docs/troubleshooting.md` explains where to find them.
      render: text
