/** The kind of user that has such an ID. A guest who signs up keeps theirs. */
export function kindOfUser(id: string): "guest" | "phone" | "stream" | "bot" | undefined {
  return /^(guest(?=-)|(phone|stream|bot)(?=:))/u.exec(id)?.[0] as ReturnType<typeof kindOfUser>;
}
