// Package redact removes secrets from everything that is stored or published.
//
//	known secrets, environment, commands, YAML ──► Redactor ──► Text, Command, Args, Value, YAML, Scenario, Error
//
// Example:
//
//	r := redact.New(password).WithCommands(kill)
//	fmt.Println(r.Command(kill)) // redis-cli -a REDACTED shutdown
//
// A Redactor removes registered secrets, values with the name of a secret, and values in a common pattern, such as
// password flags, credentials in URLs and token formats. It keeps references, such as "$TOKEN" and {{password}}. Redact
// a text before truncating or escaping it.
//
// It cannot recognize an unregistered secret outside these patterns, such as a positional argument, or one that a
// program has transformed. See "Secrets" in docs/reference/result-format.md.
//
// [Names] replaces hosts, logins and home directories, which a result keeps and its published copy does not.
package redact
