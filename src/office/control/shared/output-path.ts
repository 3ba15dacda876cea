/** The path of an output, by its name or kind. */
export function outputPath(room: string, output: string): string {
  return `/v1/outputs/${encodeURIComponent(room)}/${encodeURIComponent(output)}`;
}
