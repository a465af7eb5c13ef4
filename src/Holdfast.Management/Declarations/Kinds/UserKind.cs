using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Users;
using Holdfast.Management.Approvals;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.People;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>A local user. Users own their passwords, so a file sets only the first one.</summary>
internal sealed class UserKind() : ObjectKind("User", "user")
{
    public override JsonTypeInfo Type => RestJson.Default.PersonPut;

    public override bool PrecedesPolicies => false;

    public static bool IsAdmin(JsonObject user) => Parse(user) is { Level: AccessLevel.Admin, Disabled: false };

    public override string NormalizeName(string objectName) => UserName.Normalize(objectName);

    public override JsonObject DefaultsOf(string objectName) => new() { ["disabled"] = false };

    public override IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value)
    {
        UserName.Require(objectName);
        if (Parse(value).Password is { } password)
            PeopleDesk.RequirePassword(password);
        return [];
    }

    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context) =>
        from user in await context.Api.CallAsync(UserApi.List)
        select (user.Name, ToJson(new PersonPut(user.Level, Disabled: user.Disabled)));

    public override void Complete(JsonObject stored, JsonObject declared) => declared.Remove("password");

    public override async Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context)
    {
        var hasApprovals = (await context.Api.CallAsync(SettingsApi.Get)).SecondPerson.IsOn;
        if (hasApprovals && !ApprovalGate.IsExempt(context.By))
            AdminRules.Makes(update.Name, context.People.Find(update.Name), RequestOf(update), context.By);
        if (update.Before is { } before && IsAdmin(before) && !IsAdmin(update.After))
        {
            var had = context.People.List().Count(PeopleDesk.IsAdmin);
            PeopleDesk.RequireAdmins(had, after[this].Values.Count(IsAdmin), hasApprovals);
        }
    }

    // An administrator can be demoted only once the successor exists.
    public override bool GoesFirst(ObjectUpdate update) => IsAdmin(update.After);

    public override async Task SaveAsync(ObjectUpdate update, ConfigurationContext context)
    {
        // The one-time password is dropped, because the output of an apply ends up in logs.
        if ((await context.Api.CallAsync(UserApi.Put.At(update.Name), RequestOf(update))).OneTimePassword is not null)
            context.Warnings.Add(
                $"User {update.Name} has no password yet. Issue one with 'holdfast console password {update.Name}'."
            );
    }

    public override async Task DeleteAsync(string objectName, ConfigurationContext context)
    {
        var tokens = context.People.DescribeEndingTokens(objectName);
        await context.Api.CallAsync(UserApi.Delete.At(objectName));
        if (tokens.Length > 0)
            context.Warnings.Add($"User {objectName} is deleted.{tokens}");
    }

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) =>
        jsonPath switch
        {
            "oneTimePassword" => null,
            "level" => field with { Shape = Levels, IsRequired = true },
            "password" => field with { Key = "initial-password", Shape = SecretShape.Password },
            _ => field,
        };

    public static ScalarShape Levels => ScalarShape.Choice(["viewer", "operator", "admin"]);

    private static PersonPut Parse(JsonObject value) => value.Deserialize(RestJson.Default.PersonPut)!;

    private static PersonPut RequestOf(ObjectUpdate update) =>
        Parse(update.After) with
        {
            OneTimePassword = update.Before is null && update.After["password"] is null,
        };
}
