package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
)

// object is a JSON object, so that fields which this command does not know are preserved.
type object = map[string]any

// completeSBOM adds licenses and the standard library to the CycloneDX file that cyclonedx-gomod has
// made of the binary. It fails if the binary has a module that the notices do not cover.
//
// The tool's own -licenses and -std are not used: the licenses must agree with the notices, and -std
// names the library "std", where scanners look for "stdlib".
func completeSBOM(file string, linked []component) error {
	content, err := os.ReadFile(file) //nolint:gosec // named on the command line
	if err != nil {
		return err
	}
	var bom object
	if err := json.Unmarshal(content, &bom); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	metadata, _ := bom["metadata"].(object)
	root, ok := metadata["component"].(object)
	if !ok {
		return fmt.Errorf("%s has no main component", file)
	}
	root["licenses"] = licenseChoices([]string{"Apache-2.0"})

	components := objects(bom["components"])
	if !slices.ContainsFunc(components, func(c object) bool { return c["name"] == stdlib }) {
		std := linked[0]
		purl := "pkg:golang/stdlib@" + strings.TrimPrefix(std.version, "go")
		components = append(
			components,
			object{
				"bom-ref": purl,
				"type":    "library",
				"name":    stdlib,
				"version": std.version,
				"scope":   "required",
				"purl":    purl,
			},
		)
		dependencies := objects(bom["dependencies"])
		for _, dependency := range dependencies {
			if dependency["ref"] == root["bom-ref"] {
				on, _ := dependency["dependsOn"].([]any)
				dependency["dependsOn"] = append(on, purl)
			}
		}
		bom["components"], bom["dependencies"] = components, append(dependencies, object{"ref": purl})
	}
	for _, listed := range components {
		i := slices.IndexFunc(linked,
			func(c component) bool { return listed["name"] == c.name && listed["version"] == c.version })
		if i < 0 {
			return fmt.Errorf("%s: %v %v is not in the notices", file, listed["name"], listed["version"])
		}
		listed["licenses"] = licenseChoices(linked[i].licenses)
	}
	if content, err = json.MarshalIndent(bom, "", "  "); err != nil {
		return err
	}
	return os.WriteFile(file, append(content, '\n'), 0o644) //nolint:gosec // it is published
}

func objects(array any) (all []object) {
	elements, _ := array.([]any)
	for _, element := range elements {
		if o, ok := element.(object); ok {
			all = append(all, o)
		}
	}
	return all
}

func licenseChoices(ids []string) (choices []object) {
	for _, id := range ids {
		choices = append(choices, object{"license": object{"id": id}})
	}
	return choices
}
