name: Results from a real Pi
description: Tell us how the checklist for the first real Pi went, even if everything worked.
title: "Results from a real Pi: "
body:
  - type: markdown
    attributes:
      value: >-
        Thank you for trying Watercooler on real hardware. The steps below are those of the
        "Checklist for the first real Pi" in `docs/hardware.md`. Partial results are welcome too.
  - type: input
    id: version
    attributes:
      label: Watercooler version
      description: Run `watercooler --version` to see it.
    validations:
      required: true
  - type: textarea
    id: hardware
    attributes:
      label: Hardware
      description: >-
        List your Pi models, their version of Raspberry Pi OS, your sensors and your phone.
        Do the Pis use Wi-Fi or Ethernet?
    validations:
      required: true
  - type: dropdown
    id: step-1
    attributes:
      label: "Step 1: Install the first Pi"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-2
    attributes:
      label: "Step 2: Add the second Pi"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-3
    attributes:
      label: "Step 3: Add the Bluetooth thermometer"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-4
    attributes:
      label: "Step 4: Connect the BME280 and the AM312"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-5
    attributes:
      label: "Step 5: Leave your phone locked for 20 minutes"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-6
    attributes:
      label: "Step 6: Check for restarts and memory use"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-7
    attributes:
      label: "Step 7: Unplug one Pi"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: dropdown
    id: step-8
    attributes:
      label: "Step 8: Unplug both Pis"
      options: [Worked as expected, Didn't work as expected, Skipped]
  - type: textarea
    id: details
    attributes:
      label: Details
      description: >-
        How long did the installation take, and how much memory did Watercooler use?
        If a step didn't work as expected, what happened instead?
  - type: textarea
    id: optional-checks
    attributes:
      label: Optional checks
      description: Which of the optional checks did you try, and what happened?
  - type: textarea
    id: doctor
    attributes:
      label: Output of the doctor command
      description: >-
        Run `sudo watercooler doctor` on each Pi, and paste the output here. Anyone can read this
        issue, so remove any names and addresses that you want to keep private.
      render: text
