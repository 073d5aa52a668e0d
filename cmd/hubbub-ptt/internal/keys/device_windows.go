package keys

import (
	"fmt"
	"slices"
	"unsafe"

	"golang.org/x/sys/windows"
)

// win32 numbers keys by their virtual-key codes (winuser.h).
type win32 struct{ keyState, mapKey, keyName *windows.LazyProc }

// Open returns the keyboard and mouse of the desktop.
func Open() (Device, error) {
	dll := windows.NewLazySystemDLL("user32.dll")
	return win32{
		dll.NewProc("GetAsyncKeyState"),
		dll.NewProc("MapVirtualKeyW"),
		dll.NewProc("GetKeyNameTextW"),
	}, dll.Load()
}

func (win32) Keys() (all []Key) {
	for k := Key(windows.VK_MBUTTON); k < 0xff; k++ {
		if k < windows.VK_SHIFT || k > windows.VK_MENU { // these three repeat their left and right keys
			all = append(all, k)
		}
	}
	return all
}

// Down reads the most significant bit of GetAsyncKeyState, which is 0 where Windows denies access.
func (w win32) Down(among []Key) (down []Key, _ error) {
	for _, k := range among {
		// Windows reports AltGr as Left Ctrl with Right Alt ("Virtual-Key Codes", and KLLF_ALTGR in kbd.h).
		isAltGr := k == windows.VK_LCONTROL && !slices.Contains(among, windows.VK_RMENU) && w.isDown(windows.VK_RMENU)
		if w.isDown(k) && !isAltGr {
			down = append(down, k)
		}
	}
	return down, nil
}

func (w win32) isDown(k Key) bool {
	state, _, _ := w.keyState.Call(uintptr(k))
	return state&0x8000 != 0
}

func (w win32) Name(k Key) string {
	if name, found := map[Key]string{
		windows.VK_MBUTTON: "Mouse 3", windows.VK_XBUTTON1: "Mouse 4", windows.VK_XBUTTON2: "Mouse 5",
		windows.VK_ESCAPE: Escape, windows.VK_PAUSE: "Pause", windows.VK_LCONTROL: "Left Ctrl",
		windows.VK_LSHIFT: "Left Shift", windows.VK_LMENU: "Left Alt",
	}[k]; found {
		return name
	}
	// GetKeyNameTextW takes the scan code in bits 16 to 23, and bit 24 for an extended key. MapVirtualKeyW gives the
	// navigation keys the codes of the numeric keypad.
	const toExtendedScanCode = 4 // MAPVK_VK_TO_VSC_EX
	scan, _, _ := w.mapKey.Call(uintptr(k), toExtendedScanCode)
	if scan > 0xff || k >= windows.VK_PRIOR && k <= windows.VK_DELETE {
		scan = scan&0xff | 0x100
	}
	var name [64]uint16
	//nolint:gosec // the buffer's length is passed
	if n, _, _ := w.keyName.Call(scan<<16, uintptr(unsafe.Pointer(&name[0])), uintptr(len(name))); n == 0 {
		return fmt.Sprint("Key ", k)
	}
	return windows.UTF16ToString(name[:])
}
