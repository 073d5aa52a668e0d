package blob

// SharedFolder returns the store in a folder that a running server may be using. Unlike [OpenFolder], it leaves that
// server's unfinished uploads alone, and creates nothing.
func SharedFolder(path string) *Folder { return &Folder{path: path, reserve: reserve} }
