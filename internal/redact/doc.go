// Package redact removes secrets from text before it is stored, printed or published.
//
//	known secrets, environment, commands ──► Redactor ──► Text, Command, Args, Error
//
// Example:
//
//	r := redact.New(password).WithEnvironment(os.Environ()).WithCommands(kill)
//	fmt.Println(r.Command(kill)) // redis-cli -a REDACTED shutdown
//
// A Redactor removes registered secrets, and any value that matches a common pattern for secrets: -a and --password,
// assignments such as PGPASSWORD=, credentials in URLs and HTTP headers. A reference such as "$REDISCLI_AUTH" is kept.
//
// It cannot recognize an unregistered secret outside these patterns, such as a positional argument.
package redact
