// The static site replaces this file with the WebAssembly build of the lessons. Without it, the page asks its server.
