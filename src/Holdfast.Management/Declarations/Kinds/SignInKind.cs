using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Users;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.People;
using Holdfast.Management.People.Sso;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>The second factor and single sign-on.</summary>
internal sealed class SignInKind() : ObjectKind("SignIn", "sign-in")
{
    private const string Secret = "ssoClientSecret";

    public override JsonTypeInfo Type => SignInDocumentJson.Default.SignInDocument;

    public override bool HasNames => false;

    public override bool PrecedesPolicies => false;

    public override IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value)
    {
        var signIn = Parse(value);
        var links = signIn.SsoLinks ?? [];
        if (signIn is { Sso: { } sso, SsoClientSecret: { } secret })
            SsoValidator.Validate(new SsoClientSecret(sso.Issuer, sso.ClientId, secret));
        else if (signIn.Sso is not null)
            yield return new(Secret, "is required with sso.");
        else if (signIn.SsoClientSecret is not null || links.Count > 0)
            yield return new("sso", "is required with sso-client-secret and sso-links.");
        foreach (var link in links)
            SsoValidator.ValidateSubject(link.Subject);
        if (links.CountBy(link => link.User).Concat(links.CountBy(link => link.Subject)).Any(one => one.Value > 1))
            yield return new("ssoLinks", "lists a user or a subject twice.");
    }

    // A link outlives its user and its provider, but no request could create it again.
    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context)
    {
        var sso = await context.Api.CallAsync(SsoApi.Get);
        var links =
            from link in sso.Links
            where link.Issuer == sso.Settings?.Issuer && context.People.Find(link.User) is not null
            select new SignInLink(link.User, link.Subject);
        var isRequired = (await context.Api.CallAsync(SecondFactorApi.GetPolicy)).Required;
        var secret = sso.Settings is null ? null : SecretField.Unopened;
        return [("", ToJson(Standardize(new SignInDocument(isRequired, sso.Settings, secret, [.. links]))))];
    }

    public override async Task OpenAsync(string objectName, JsonObject stored, ConfigurationContext context)
    {
        if (Parse(stored).Sso is { } sso)
            stored[Secret] = await context.OpenAsync(SignInSecrets.NameOfClient(sso));
    }

    public override bool CanKeep(SecretField secret, JsonObject stored, JsonObject declared) =>
        IsSameClient(Parse(stored).Sso, Parse(declared).Sso);

    public override Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context)
    {
        var (stored, declared) = (Parse(update.Before!), Parse(update.After));
        if (declared.SsoLinks?.FirstOrDefault(link => !after.Of<UserKind>().ContainsKey(link.User)) is { } stranger)
            throw Invalid("ssoLinks", $"there is no user '{stranger.User}'.");
        if (stored.Sso is { } sso && sso.Issuer != declared.Sso?.Issuer)
            context.Warnings.Add($"This change revokes the sessions and API tokens of all users of {sso.Issuer}.");
        return Task.CompletedTask;
    }

    public override async Task SaveAsync(ObjectUpdate update, ConfigurationContext context)
    {
        var (stored, declared) = (Parse(update.Before!), Parse(update.After));
        var (had, wanted) = (stored.SsoLinks ?? [], declared.SsoLinks ?? []);
        var kept = stored.Sso?.Issuer == declared.Sso?.Issuer ? had.Intersect(wanted).ToList() : [];
        if (declared.Sso is { } sso)
        {
            if (declared.SsoClientSecret != stored.SsoClientSecret || !IsSameClient(stored.Sso, sso))
                await context.SaveAsync(SsoApi.PutSecret, new(sso.Issuer, sso.ClientId, declared.SsoClientSecret!));
            if (!JsonNode.DeepEquals(update.Before!["sso"], update.After["sso"]))
                await context.SaveAsync(SsoApi.Put, sso);
        }
        else if (stored.Sso is not null)
        {
            await context.Api.CallAsync(SsoApi.Delete);
        }

        // A user has one link, so one of an earlier provider must make way too.
        var users = had.Concat(wanted).Except(kept).Select(link => link.User).ToHashSet();
        foreach (var link in (await context.Api.CallAsync(SsoApi.Get)).Links.Where(one => users.Contains(one.User)))
            await context.Api.CallAsync(SsoApi.Unlink.At(link.User));
        foreach (var link in wanted.Except(kept))
            await context.SaveAsync(SsoApi.Link.At(link.User), new(link.Subject));
        if (declared.RequireSecondFactor != stored.RequireSecondFactor)
            await context.SaveAsync(SecondFactorApi.PutPolicy, new(declared.RequireSecondFactor));
    }

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) =>
        jsonPath switch
        {
            Secret => field with { Shape = SecretShape.Password },
            "sso.groups.level" => field with { Shape = UserKind.Levels },
            _ => field,
        };

    protected override object Standardize(object value)
    {
        var signIn = (SignInDocument)value;
        var links = signIn.SsoLinks?.Select(link => link with { User = UserName.Normalize(link.User) }) ?? [];
        return signIn with
        {
            Sso = signIn.Sso is { } sso ? SsoValidator.Validate(sso) : null,
            SsoLinks = links.Any() ? [.. links.OrderBy(link => link.User, StringComparer.Ordinal)] : null,
        };
    }

    private static SignInDocument Parse(JsonObject value) =>
        value.Deserialize(SignInDocumentJson.Default.SignInDocument)!;

    private static bool IsSameClient(SsoSettings? one, SsoSettings? other) =>
        (one?.Issuer, one?.ClientId) == (other?.Issuer, other?.ClientId);
}
