// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
)

// seeded reports whether the state of many resources is generated from one. Terraform needs
// quadratic time to create resources. For 5000 resources, this would take most of the time and add
// nothing to the result.
func (c course) seeded() bool {
	return c.subject.own != nil && len(c.series.commands) > 0 && !slices.Contains(c.series.commands, creation)
}

// seed creates the configs on the cluster and the state of a workspace, like an apply would.
func (c course) seed(ctx context.Context, workspace string) error {
	if err := c.seedTopics(ctx); err != nil {
		return err
	}
	return c.seedState(ctx, workspace)
}

// seedTopics sets the configs of the first edition on all topics.
func (c course) seedTopics(ctx context.Context) error {
	client, err := connect(c.servers)
	if err != nil {
		return err
	}
	defer client.Close()
	var configs []kadm.AlterConfig
	for key, value := range c.subject.own {
		configs = append(configs, kadm.AlterConfig{Name: key, Value: &value})
	}
	const chunk = 500
	for first := 0; first < c.size; first += chunk {
		var names []string
		for i := first; i < min(first+chunk, c.size); i++ {
			names = append(names, name(i))
		}
		answers, err := kadm.NewClient(client).AlterTopicConfigs(ctx, configs, names...)
		if err != nil {
			return err
		}
		for _, answer := range answers {
			if answer.Err != nil {
				return fmt.Errorf("set the configs of %s: %w", answer.Name, answer.Err)
			}
		}
	}
	return nil
}

// seedState applies one resource and generates the state of all others from it.
func (c course) seedState(ctx context.Context, workspace string) error {
	one := []string{"apply", "-auto-approve", "-no-color", "-input=false", "-var=edition=0", "-var=size=1"}
	if _, err := terraform(ctx, workspace, step{args: one}); err != nil {
		return err
	}
	file := filepath.Join(workspace, "terraform.tfstate")
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if text, err = multiply(text, c.size); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o600)
}

// multiply returns a state with many topics from a state with one.
func multiply(state []byte, size int) ([]byte, error) {
	var all map[string]any
	if err := json.Unmarshal(state, &all); err != nil {
		return nil, err
	}
	resources, _ := all["resources"].([]any)
	if len(resources) != 1 {
		return nil, fmt.Errorf("the state has %d resources, not one", len(resources))
	}
	resource, _ := resources[0].(map[string]any)
	instances, _ := resource["instances"].([]any)
	if len(instances) != 1 {
		return nil, fmt.Errorf("the state has %d instances, not one", len(instances))
	}
	first, err := json.Marshal(instances[0])
	if err != nil {
		return nil, err
	}
	instances = instances[:0]
	for i := range size {
		var instance map[string]any
		if err := json.Unmarshal([]byte(strings.ReplaceAll(string(first), name(0), name(i))), &instance); err != nil {
			return nil, err
		}
		instance["index_key"] = i
		instances = append(instances, instance)
	}
	resource["instances"] = instances
	return json.Marshal(all)
}
