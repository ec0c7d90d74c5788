// Package partition injects partitions (cuts) and host failures into the network lab, the emulated network of package
// netlab. Node n runs on host n.
//
//	c := partition.New(lab)
//	err = c.Cut(2, members, fault.LinkCut{Send: true, Receive: true})   // isolates node 2 from its peers only
//	hits, err := c.Hits(2)                                              // dropped packets
//	err = c.Heal(2)
package partition
