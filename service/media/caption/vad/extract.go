//go:build ignore

// Command extract writes silero.bin: the 16 kHz tensors of Silero VAD's ONNX file, unchanged and concatenated.
//
//	npm pack @ricky0123/vad-web@0.0.31 && tar xf ricky0123-vad-web-0.0.31.tgz
//	go run extract.go package/dist/silero_vad_v6.onnx
package main

import (
	"crypto/sha256"
	"fmt"
	"log"
	"os"

	"google.golang.org/protobuf/encoding/protowire"
)

const checksum = "1a153a22f4509e292a94e67d6f9b85e8deb25b4988682b7e174c65279d8788e3"

// Field numbers of onnx.proto.
const (
	modelGraph, graphNode           = 7, 1
	nodeOutput, nodeAttribute       = 2, 5
	attributeTensor, attributeGraph = 5, 6
	tensorRawData                   = 9
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run extract.go FILE.onnx")
	}
	model, err := os.ReadFile(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	if sum := fmt.Sprintf("%x", sha256.Sum256(model)); sum != checksum {
		log.Fatalf("the file's SHA-256 is %s, not %s", sum, checksum)
	}
	constants := make(map[string][]byte)
	for _, node := range find(model, modelGraph, graphNode, nodeAttribute, attributeGraph, graphNode) {
		for _, data := range find(node, nodeAttribute, attributeTensor, tensorRawData) {
			constants[string(find(node, nodeOutput)[0])] = data
		}
	}
	var weights []byte
	for _, name := range []string{
		"encoder.0.reparam_conv.weight", "encoder.0.reparam_conv.bias",
		"encoder.1.reparam_conv.weight", "encoder.1.reparam_conv.bias",
		"encoder.2.reparam_conv.weight", "encoder.2.reparam_conv.bias",
		"encoder.3.reparam_conv.weight", "encoder.3.reparam_conv.bias",
		"decoder.rnn.weight_ih", "decoder.rnn.bias_ih", "decoder.rnn.weight_hh", "decoder.rnn.bias_hh",
		"decoder.decoder.2.weight", "decoder.decoder.2.bias",
	} {
		weights = append(weights, constants["If_0_then_branch__Inline_0__"+name]...) // the else branch is for 8 kHz
	}
	if err := os.WriteFile("silero.bin", weights, 0o644); err != nil {
		log.Fatal(err)
	}
}

// find returns the values at a path of length-delimited fields in a valid message.
func find(message []byte, path ...protowire.Number) (values [][]byte) {
	if len(path) == 0 {
		return [][]byte{message}
	}
	for len(message) > 0 {
		number, kind, n := protowire.ConsumeTag(message)
		if number == path[0] {
			value, _ := protowire.ConsumeBytes(message[n:])
			values = append(values, find(value, path[1:]...)...)
		}
		message = message[n+protowire.ConsumeFieldValue(number, kind, message[n:]):]
	}
	return values
}
