/** Commands write times and numbers as the locale says, which Node.js reads when it starts. */
export function globalSetup(): void {
  process.env.LC_ALL = "C.UTF-8";
}
