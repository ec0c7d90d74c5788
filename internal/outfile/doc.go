// Package outfile opens an output file that a user names. It may be a regular file, a named pipe, a process
// substitution or a device.
//
// A file is opened only once, because the reader of a pipe takes the first close for the end of the data. Standard
// output and standard error are refused, because the command's own text would corrupt the data.
package outfile
