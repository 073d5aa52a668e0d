/** Whether a user ID is that of a phone caller or a stream, which cannot receive calls or private messages. */
export function isGatewayUser(user: string): boolean {
  return user.startsWith("phone:") || user.startsWith("stream:");
}
