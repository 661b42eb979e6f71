package gate

import "fmt"

// FactsOfMove are the facts of a command that moves groups at the operator's request. The request has settled which side is
// production, so the flow is not taken for one that is being left.
func FactsOfMove(source, target string) Facts { return Facts{Source: source, Target: target} }

// Advise judges advice that is a single clause and has no typed steps. It returns what to print: the clause, with the
// conditions that its effects need, or else the reason why it is withheld.
func Advise(clause string, facts Facts, effects ...Effect) string {
	var conditions Conditions
	for _, e := range effects {
		decision := Judge(e, facts)
		if decision.Refusal != NotRefused {
			return decision.Refusal.Explain(e, facts)
		}
		conditions = conditions.With(decision.OnlyIf)
	}
	return conditions.Qualify(clause)
}

// Qualify puts the conditions before a clause.
func (all Conditions) Qualify(clause string) string {
	for _, c := range all {
		clause = fmt.Sprintf("only if %s: %s", c, clause)
	}
	return clause
}
