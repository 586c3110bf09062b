// Prints the mutations of the Go files in its arguments, as JSON. See Edit in ../edit.ts.
package main

import (
	"encoding/json"
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"strconv"
	"strings"
	"unicode/utf16"
)

type edit struct {
	File        string `json:"file"`
	Scope       string `json:"scope"`
	Operator    string `json:"operator"`
	Start       int    `json:"start"`
	End         int    `json:"end"`
	Replacement string `json:"replacement"`
}

var flipped = map[token.Token]string{
	token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">", token.EQL: "!=", token.NEQ: "==",
}

type collector struct {
	file, source, scope string
	edits               []edit
}

func main() {
	flag.Parse()
	c := collector{}
	for _, file := range flag.Args() {
		source, err := os.ReadFile(file)
		if err != nil {
			log.Fatal(err)
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, source, 0)
		if err != nil {
			log.Fatal(err)
		}
		for _, declaration := range tree.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				c.file, c.source, c.scope = file, string(source), function.Name.Name
				ast.Inspect(function, c.visit)
			}
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(c.edits); err != nil {
		log.Fatal(err)
	}
}

func (c *collector) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.BinaryExpr:
		c.mutateBinary(node)
	case *ast.IfStmt:
		body := node.Body.List
		if node.Else == nil && len(body) > 0 && isJump(body[len(body)-1]) {
			c.add("drop-guard", node.Cond, "("+c.text(node.Cond)+") && false")
		} else {
			c.add("drop-guard", node.Cond, "("+c.text(node.Cond)+") || true")
		}
	case *ast.BlockStmt:
		for _, statement := range node.List {
			if c.isDeletable(statement) {
				c.add("delete-statement", statement, "{}")
			}
		}
	}
	return true
}

func (c *collector) mutateBinary(node *ast.BinaryExpr) {
	switch {
	case flipped[node.Op] != "":
		c.add("flip-comparison", node, c.text(node.X)+" "+flipped[node.Op]+" "+c.text(node.Y))
	case (node.Op == token.ADD || node.Op == token.SUB) && c.text(node.Y) == "1":
		c.add("drop-one", node.Y, "0")
	case node.Op == token.LAND || node.Op == token.LOR:
		for _, operand := range []ast.Expr{node.X, node.Y} {
			if chain, ok := operand.(*ast.BinaryExpr); !ok || chain.Op != node.Op {
				c.add("drop-conjunct", operand, strconv.FormatBool(node.Op == token.LAND))
			}
		}
	}
}

// Lock and Unlock stay: without one of a pair, any test fails at once, which would only inflate the score.
func (c *collector) isDeletable(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		return statement.Tok != token.DEFINE
	case *ast.ExprStmt:
		return !strings.HasSuffix(strings.ToLower(c.text(statement)), "lock()")
	case *ast.IncDecStmt, *ast.GoStmt, *ast.SendStmt:
		return true
	}
	return false
}

func isJump(statement ast.Stmt) bool {
	switch statement.(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	}
	return false
}

func (c *collector) text(node ast.Node) string { return c.source[node.Pos()-1 : node.End()-1] }

func (c *collector) add(operator string, node ast.Node, replacement string) {
	offset := func(pos token.Pos) int { return len(utf16.Encode([]rune(c.source[:pos-1]))) }
	c.edits = append(c.edits, edit{c.file, c.scope, operator, offset(node.Pos()), offset(node.End()), replacement})
}
