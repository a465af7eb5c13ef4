using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Declarations.Shapes;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>An alert rule. Omitted keys are those of the built-in rule, so that an omission silences nothing.</summary>
internal sealed class AlertRuleKind() : ObjectKind("AlertRule", "alert rule")
{
    public override JsonTypeInfo Type => AlertApiJson.Default.AlertRule;

    public static IEnumerable<string> ChannelsOf(JsonObject rule) =>
        Parse(rule).Escalation.SelectMany(step => step.Channels);

    public override JsonObject DefaultsOf(string objectName) =>
        ToJson(
            FindBuiltIn(objectName)
                ?? new AlertRule
                {
                    Name = objectName,
                    Trigger = default,
                    Escalation = [new(TimeSpan.Zero, [DefaultAlertRules.Channel])],
                }
        );

    public override IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value) =>
        AlertValidator.Validate(Parse(value), [.. ChannelsOf(value)]);

    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context) =>
        (await context.Api.CallAsync(AlertApi.ListRules)).Select(rule => (rule.Name, ToJson(rule)));

    public override bool IsBuiltIn(string objectName, JsonObject value) =>
        FindBuiltIn(objectName) is { } rule && Shape.Flatten(ToJson(rule)).SequenceEqual(Shape.Flatten(value));

    public override Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context) =>
        AlertValidator.Validate(Parse(update.After), after.Of<ChannelKind>().Keys) is [var problem, ..]
            ? throw Invalid(problem.Field, problem.Message)
            : Task.CompletedTask;

    public override Task SaveAsync(ObjectUpdate update, ConfigurationContext context) =>
        context.SaveAsync(AlertApi.PutRule.At(update.Name), Parse(update.After));

    public override Task DeleteAsync(string objectName, ConfigurationContext context) =>
        context.Api.CallAsync(AlertApi.DeleteRule.At(objectName));

    public static AlertRule? FindBuiltIn(string name) =>
        DefaultAlertRules.All.FirstOrDefault(rule => rule.Name == name);

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) =>
        jsonPath switch
        {
            "name" or "revision" or "deliversTo" or "problem" => null,
            "escalation.afterSeconds" => field with { IsRequired = false },
            _ => field,
        };

    private static AlertRule Parse(JsonObject value) => value.Deserialize(AlertApiJson.Default.AlertRule)!;
}
