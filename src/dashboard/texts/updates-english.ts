import type { PiUpdateState } from "#office/updates/schemas";

const states: Record<PiUpdateState, string> = {
  current: "Nothing to install",
  waiting: "Waiting",
  installing: "Installing",
  trial: "On trial",
  off: "Offline, will catch up",
  "no-source": "No source of releases",
  "not-installed": "Not installed, will try again",
  "went-back": "Went back to the former version",
  vanished: "Went offline during the update",
  stuck: "The update does not finish",
  skipped: "Left out of this update",
};

const reasons = {
  no_source: "This Pi has no source of releases.",
  not_newer: "This version is not newer than the installed one.",
  not_in_source: "The source of releases does not have this version.",
  no_way_back: "The file of the installed version is missing, so there would be no way back.",
  source_unreachable: "The Pi could not reach the source of releases. Check its Internet access.",
  apt_busy: "Another installation was running, or the package is on hold.",
  no_space: "The SD card is too full.",
  interrupted: "The update was interrupted, for example by a power cut.",
  no_answer: "The updater on this Pi did not take the order.",
  install_failed: "The package could not be installed.",
  stopped: "The new version stopped or crashed.",
  not_joined: "The new version did not reach the other Pis.",
  no_page: "The page did not work with the new version.",
  lost_sensor: "A wired sensor did not work with the new version.",
};

export const updatesEnglish = {
  title: "Updates",
  unknown: "Unknown whether there are updates.",
  noneKnown: "No newer version is known. The Pis look for one every day.",
  noReleases: "No Pi has a source of releases, so this page can't update them.",

  available: (version: string) => `${version} is available`,
  update: "Update",
  updateHelp: "The Pis take turns. If the new version fails on one, that Pi goes back.",
  automaticFrom: (date: string) =>
    `After ${date}, the update starts by itself on a working morning.`,

  running: (version: string) => `Updating to ${version}`,
  stopped: (version: string) => `The update to ${version} has stopped`,
  incomplete: (version: string) => `Not all Pis have ${version}`,
  progress: (done: number, all: number) => `Pis done: ${done} of ${all}`,
  startedBy: (name: string) => `Started by ${name}`,
  byItself: "Automatic, on working mornings",
  states,
  andMore: (count: number) => `and ${count} more`,
  reasons,
  unknownReason: "The reason is unknown.",
  log: "Last lines of the log",
  logAfterSignIn: "Administrators see the log after they sign in.",
  resume: "Resume",
  cancel: "Cancel the update",
  cancelHelp: "If you cancel, no further Pi takes this version. Pis that have begun finish it.",
  tryAgain: "Try again",
  resumeHelp: "“Resume” updates the other Pis. “Try again” also includes those that failed.",

  automatic: "Update automatically",
  automaticHelp: "Seven days after a release, on a working morning.",

  byLine: "Update a Pi in its terminal",
  byLineHelp:
    "First run the newer installer on one Pi. Then choose that Pi here. This way has no trial, " +
    "and goes back only if the new version does not start.",

  restartsTitle: (count: number) =>
    count === 1 ? "A Pi needs a restart" : `${count} Pis need a restart`,
  needsRestart: "Fixes of the operating system take effect after a restart.",
  restart: "Restart",
  confirmRestart: (name: string) =>
    `Restart “${name}”? Its wired devices won't work until it is back.`,
  restarting: "Restarting…",
};

export type UpdatesTexts = typeof updatesEnglish;
