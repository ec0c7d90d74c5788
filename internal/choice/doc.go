// Package choice converts a fixed choice in any letter case, such as TCP, to its canonical spelling. The conversion
// happens where input is read, so validation, arm names and stored results see only one spelling.
//
//	type Config struct {
//		Sync string `yaml:"sync" choice:"fsync,none"`
//	}
//	choice.Normalize(&config)            // textfile.Unmarshal and settings.Set do this
//	name = choice.Match(name, builtin...) // for a name that is not in a struct
//
// The package does not validate. Free text, such as a name or a path, has no tag and keeps its case.
package choice
