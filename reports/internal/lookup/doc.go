// Package lookup finds an arm's values in the result's table, and prepares them for the chapters' tables, key numbers
// and charts. It estimates nothing, so a page has one value per quantity.
package lookup
