package main

import (
	"cmp"
	"fmt"
	"os"
	"text/tabwriter"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
)

// configShowCommand takes the same flags, environment and file as serve.
type configShowCommand struct {
	settings.Server
}

// Run prints the settings that serve would have with these arguments or, without any, those of the local server. It
// reads their sources, as a restart would.
func (c *configShowCommand) Run(args arguments, stdout results, stderr diagnostics) (err error) {
	given := settings.FromArguments(args)
	folder, _ := dataFolder(c.Data) // "" without a home directory
	srv := &locate.Server{Config: c.Config, Folder: string(folder), Next: &c.Server}
	if c.Config == "" && len(given) == 0 {
		if srv, err = new(folderFlags).locate(); err != nil {
			return err
		}
		if err := srv.Unclear(); err != nil {
			return err
		}
	} else {
		warnAboutSkippedConfig(&c.Server, warningsTo(stderr))
	}
	var file settings.Values
	if srv.Config != "" {
		if file, err = settings.FromFile(srv.Config); err != nil {
			return err
		}
	}
	layers := append([]settings.Layer{
		{Source: settings.SourceFlag, Values: given},
		{Source: settings.SourceVariable, Values: settings.FromEnvironment(os.Environ())},
		{Source: settings.SourceCredential, Values: settings.Credentials()},
	}, srv.Layers...)
	layers = append(layers, settings.Layer{Source: settings.SourceFile, Values: file})

	table := tabwriter.NewWriter(stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "Configuration file: %s\n\nSETTING\tSOURCE\tVALUE\n", cmp.Or(srv.Config, "none"))
	for _, s := range settings.Show(layers, settings.Values{"data": srv.Folder, "listen": srv.Next.Listen}) {
		if why := srv.Unknown[s.Name]; why != nil {
			s.Source, s.Value = "unknown", "("+why.Error()+")"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", s.Name, s.Source, s.Value)
	}
	return table.Flush()
}
