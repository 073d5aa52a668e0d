package whisper

// InOnePartition puts all users in one partition, so that a few whispers fill it.
func InOnePartition(in *RedisInbox) *RedisInbox {
	in.partitions = 1
	return in
}
