/** The name of a Pi, or its id if it was removed or another Pi has the same name. */
export function piName(pis: readonly { id: string; name: string }[], id: string): string {
  const name = pis.find((one) => one.id === id)?.name;
  return name !== undefined && pis.every((one) => one.name !== name || one.id === id) ? name : id;
}
