package avatars

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"testing"

	"github.com/stretchr/testify/require"
)

// withOrientation puts an Exif segment with an orientation into a JPEG.
func withOrientation(file []byte, value uint16, order binary.AppendByteOrder, name string) []byte {
	tiff := order.AppendUint32(order.AppendUint16([]byte(name), 42), 8)
	tiff = order.AppendUint16(tiff, 2)
	tiff = append(order.AppendUint32(order.AppendUint16(order.AppendUint16(tiff, 0x0100), 3), 1), 0, 0, 0, 0)
	tiff = order.AppendUint16(order.AppendUint32(order.AppendUint16(order.AppendUint16(tiff, 0x0112), 3), 1), value)
	tiff = append(tiff, 0, 0, 0, 0, 0, 0)
	segment := append([]byte("Exif\x00\x00"), tiff...)
	head := binary.BigEndian.AppendUint16([]byte{0xff, 0xd8, 0xff, 0xe1}, uint16(len(segment)+2))
	return append(append(head, segment...), file[2:]...)
}

// The stored image has a red top-left corner and is tagged with each of the eight Exif orientations.
func TestAvatarAppliesExifOrientation(t *testing.T) {
	t.Parallel()
	corners := [4]image.Point{
		{20, 20},
		{235, 20},
		{20, 235},
		{235, 235},
	} // upper left, upper right, lower left, lower right
	picture := image.NewRGBA(image.Rect(0, 0, 300, 300))
	draw.Draw(picture, image.Rect(0, 0, 100, 100), image.NewUniform(color.RGBA{R: 255, A: 255}), image.Point{},
		draw.Src)
	var file bytes.Buffer
	require.NoError(t, jpeg.Encode(&file, picture, nil))
	// The corner in which the first stored pixel is displayed (Exif 2.32, Orientation table).
	for value, want := range map[uint16]int{1: 0, 2: 1, 3: 3, 4: 2, 5: 0, 6: 1, 7: 3, 8: 2} {
		for name, order := range map[string]binary.AppendByteOrder{"II": binary.LittleEndian, "MM": binary.BigEndian} {
			small, err := Make(withOrientation(file.Bytes(), value, order, name))
			require.NoError(t, err)
			got, _, err := image.Decode(bytes.NewReader(small.Content))
			require.NoError(t, err)
			for i, at := range corners {
				r, _, _, _ := got.At(at.X, at.Y).RGBA()
				require.Equal(t, i == want, r > 0x8000, "orientation %d, corner %d", value, i)
			}
		}
	}
}
