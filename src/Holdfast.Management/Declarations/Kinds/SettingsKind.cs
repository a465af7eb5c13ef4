using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.Settings;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>The settings of the management service. They come last, because they can turn approvals on.</summary>
internal sealed class SettingsKind() : ObjectKind("Settings", "settings")
{
    public override JsonTypeInfo Type => SettingsJson.Default.ManagementSettings;

    public override bool HasNames => false;

    public override bool PrecedesPolicies => false;

    public static ManagementSettings Parse(JsonObject value) =>
        value.Deserialize(SettingsJson.Default.ManagementSettings)!;

    public override IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value) =>
        SettingsRules.Validate(Parse(value));

    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context) =>
        [("", ToJson(await context.Api.CallAsync(SettingsApi.Get)))];

    public override Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context)
    {
        var (stored, declared) = (Parse(update.Before!), Parse(update.After));
        if (SettingsRules.Shortened(stored.History, declared.History) is [_, ..] shortened)
            context.Warnings.Add($"This change deletes older history of: {string.Join(", ", shortened)}.");

        var before = context.People.List().Where(People.PeopleDesk.IsAdmin);
        var admins = after.Of<UserKind>().Where(user => UserKind.IsAdmin(user.Value)).Select(user => user.Key);
        var gained = admins.Count(IsOther) - before.Select(user => user.Name).Count(IsOther);
        var approvers = context.People.ApproversBeside(context.By) + gained;
        return declared.SecondPerson.IsOn && !stored.SecondPerson.IsOn && approvers == 0
            ? throw Invalid("secondPerson", "needs another administrator than you, who could approve your requests.")
            : Task.CompletedTask;

        bool IsOther(string user) => !context.By.Is(user);
    }

    public override Task SaveAsync(ObjectUpdate update, ConfigurationContext context) =>
        context.SaveAsync(SettingsApi.Put, Parse(update.After));

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) =>
        jsonPath switch
        {
            "revision" => null,
            "heartbeatUrl" => field with { Shape = SecretShape.Url },
            _ => field,
        };
}
