package room

// DefaultName is the room that the web app opens first. It is never end-to-end encrypted, or else any visitor could shut
// out all others.
const DefaultName = "veranda"
