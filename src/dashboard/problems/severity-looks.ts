// The icon and the colour of each severity, which are the same on every page.

export const SEVERITY_LOOKS = {
  critical: { icon: "failure", tone: "bad" },
  warning: { icon: "problem", tone: "warning" },
  info: { icon: "info", tone: "neutral" },
} as const;
