package scenario

import "testing"

func TestSecretsAreRedactedInArmNames(t *testing.T) {
	arms, err := expand(Scenario{Axes: map[string][]string{"vars.db_password": {"one", "two"}}})
	if err != nil {
		t.Fatal(err)
	}
	if arm := arms[1]; arm.Name != "vars.db_password=REDACTED-2" || arm.Scenario.Vars["db_password"] != "two" {
		t.Errorf("got arm %s with variables %v, want the password redacted in the name only", arm.Name, arm.Scenario.Vars)
	}
}
