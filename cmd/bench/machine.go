//go:build linux

package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// loadThreads is GOMAXPROCS for the load generator. It exceeds its one core so that sending never waits for receiving.
const loadThreads = 4

// cores assigns one CPU core to the target and one to the load generator.
type cores struct{ target, load unix.CPUSet }

// splitCores pins this process to the first core, which handles more interrupts, and reserves the last one for the
// target.
func splitCores() (c cores, err error) {
	var allowed unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil {
		return c, fmt.Errorf("read the affinity: %w", err)
	}
	var numbers []int
	for i := range 8 * len(allowed) * 8 {
		if allowed.IsSet(i) {
			numbers = append(numbers, i)
		}
	}
	if len(numbers) < 2 {
		return c, errors.New("a benchmark needs two cores: one for the server, one for the load")
	}
	c.load.Set(numbers[0])
	c.target.Set(numbers[len(numbers)-1])
	runtime.GOMAXPROCS(loadThreads)
	threads, err := os.ReadDir("/proc/self/task")
	if err != nil {
		return c, fmt.Errorf("list the threads: %w", err)
	}
	for _, t := range threads { // later threads inherit the affinity
		id, err := strconv.Atoi(t.Name())
		if err != nil {
			return c, fmt.Errorf("list the threads: %w", err)
		}
		if err := unix.SchedSetaffinity(id, &c.load); err != nil && !errors.Is(err, unix.ESRCH) {
			return c, fmt.Errorf("set CPU affinity: %w", err)
		}
	}
	return c, nil
}

// runPinned calls start so that the process it starts is pinned to on. It then restores this thread's affinity to back.
func runPinned(on, back unix.CPUSet, start func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.SchedSetaffinity(0, &on); err != nil {
		return fmt.Errorf("pin to a core: %w", err)
	}
	err := start() // a child inherits the starting thread's affinity
	return errors.Join(err, unix.SchedSetaffinity(0, &back))
}

// cpuTime returns a process's CPU time, including exited threads. It reads the scheduler's nanosecond clock
// (clock_getcpuclockid(3)), not sampled ticks.
func cpuTime(pid int) (time.Duration, error) {
	const scheduled = 2 // CPUCLOCK_SCHED of the kernel's posix-timers_types.h
	var spent unix.Timespec
	if err := unix.ClockGettime(int32(^pid<<3|scheduled), &spent); err != nil {
		return 0, fmt.Errorf("read the CPU clock of process %d: %w", pid, err)
	}
	return time.Duration(spent.Nano()), nil
}

// busyTime returns the system-wide CPU time, including steal time, sampled in 10 ms ticks.
func busyTime() (time.Duration, error) {
	const tick = time.Second / 100 // USER_HZ
	data, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, fmt.Errorf("read system CPU time: %w", err)
	}
	line, _, _ := strings.Cut(string(data), "\n")
	var busy time.Duration
	// The fields are cpu, user, nice, system, idle, iowait, irq, softirq, steal, … (proc_stat(5)).
	for i, field := range strings.Fields(line) {
		if i == 0 || i == 4 || i == 5 || i > 8 {
			continue
		}
		ticks, err := strconv.ParseInt(field, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("read system CPU time: %w", err)
		}
		busy += time.Duration(ticks) * tick
	}
	return busy, nil
}

// residentMemory is a process's RSS in KiB.
func residentMemory(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, fmt.Errorf("read the memory: %w", err)
	}
	for lines := bufio.NewScanner(bytes.NewReader(status)); lines.Scan(); {
		if value, ok := strings.CutPrefix(lines.Text(), "VmRSS:"); ok {
			return strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(value), " kB"), 64)
		}
	}
	return 0, errors.New("read the memory: no VmRSS")
}

// describeMachine returns the hardware summary printed above the tables.
func describeMachine() string {
	var name unix.Utsname
	kernel := "unknown"
	if unix.Uname(&name) == nil {
		kernel, _, _ = strings.Cut(unix.ByteSliceToString(name.Release[:]), "-")
	}
	return fmt.Sprintf("%d virtual cores, Linux %s, %s, loopback", runtime.NumCPU(), kernel, runtime.Version())
}
