// Package replica is a room as a state machine driven by a command log ([Replica], [Command]), and the rules by which
// two replicas that have diverged become one again ([Merge]).
package replica
