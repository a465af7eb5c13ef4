using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Linux.Native;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>The registration of a vault. A file alone never initializes one: its disk may only be unmounted.</summary>
internal sealed class VaultKind() : ObjectKind("Vault", "vault")
{
    private const string PasswordFile = "passwordFile";
    private const string Password = "vaultPassword";
    private const string Login = "login";
    private const string FutureReference = "sealed:0000000000000000";

    public override JsonTypeInfo Type => RestJson.Default.VaultPut;

    public static VaultPut Parse(JsonObject value) => value.Deserialize(RestJson.Default.VaultPut)!;

    /// <summary>The vault as policies will see it. A password that is not sealed yet has a made-up reference.</summary>
    public static PolicyVault ForPolicies(ObjectUpdate update, ConfigurationContext context)
    {
        var put = RequestOf(update);
        var kept = put.VaultPassword is null ? Find(update.Name, context)?.PasswordFile : null;
        return new(update.Name, put.Location, put.PasswordFile ?? kept ?? FutureReference, put.Node);
    }

    public override IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value)
    {
        EntityName.Require(objectName, Noun);
        var vault = Parse(value);
        if (VaultPlace.ProblemOf(vault.Location) is { } problem)
            yield return new("location", problem);
        else if (VaultPlace.Split(vault.Location).Login is not null)
            yield return new("location", "must not contain credentials; put them under 'login'.");
        else if (vault.Login is not null && !VaultPlace.TakesLogin(vault.Location))
            yield return new(Login, "applies only to rest: and s3: vaults.");
        if (vault.Login is { User: "" })
            yield return new("login.user", "is empty.");
        if (vault is { PasswordFile: not null, VaultPassword: not null })
            yield return new(Password, "cannot be combined with password-file.");
        else if (vault.PasswordFile?.StartsWith('/') == false)
            yield return new(PasswordFile, "must be an absolute path.");
    }

    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context)
    {
        List<(string, JsonObject)> all = [];
        foreach (var vault in context.Vaults.All.OrderBy(one => one.Name, StringComparer.Ordinal))
        {
            var (location, login) = VaultPlace.Split(vault.Location);
            if (vault.HasLogin)
                login = await context.Vaults.FindLoginAsync(vault, context.By, context.Cancellation);
            var isSealed = SealedPassword.IsReference(vault.PasswordFile);
            var put = new VaultPut(location, isSealed ? null : vault.PasswordFile, vault.Node, login)
            {
                VaultPassword = isSealed ? SecretField.Unopened : null,
            };
            all.Add((vault.Name, ToJson(put)));
        }

        return all;
    }

    public override async Task OpenAsync(string objectName, JsonObject stored, ConfigurationContext context)
    {
        var vault = context.Vaults.Require(objectName);
        stored[Password] = await context.Vaults.FindPasswordAsync(vault, context.By, context.Cancellation);
    }

    // Omitted credentials stay, because without them the backups could not be read.
    public override void Complete(JsonObject stored, JsonObject declared)
    {
        if (declared[Password] is null && declared[PasswordFile] is null)
            (declared[Password], declared[PasswordFile]) = (Copy(Password), Copy(PasswordFile));
        if (declared[Login] is null && !IsMoved(stored, declared))
            declared[Login] = Copy(Login);

        JsonNode? Copy(string key) => stored[key]?.DeepClone();
    }

    public override bool CanKeep(SecretField secret, JsonObject stored, JsonObject declared) =>
        secret.JsonPath[0] != Login || !IsMoved(stored, declared);

    public override async Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context)
    {
        var (put, mayCreate) = (RequestOf(update), MayCreate(update, context));
        var hasPassword = (put.VaultPassword ?? put.PasswordFile) is not null;
        if (update.Before is null && !hasPassword && !mayCreate)
            throw Invalid(Password, $"is required, or password-file. {HowToCreate(update.Name)}");
        context.Vaults.Validate(update.Name, put with { Create = mayCreate && !hasPassword });

        if (update.Before is { } stored && put.VaultPassword is not null && !IsMoved(stored, update.After))
            context.Warnings.Add(
                $"The files change the password with which the cluster opens vault {update.Name}. "
                    + "If you have rotated it, they may still refer to the old one."
            );

        // A server can be asked only with stored credentials.
        if (put.Login is not null || (put.VaultPassword is null && !IsElsewhere(update)))
            return;
        var vault = new VaultRecord(update.Name, put.Location, "", put.Node);
        var failure = await context.Vaults.ProbeAsync(vault, context.Cancellation);
        var isAbsent = failure is { Code: "vault.not-one" } or { Details.Errno: Errno.NoSuchFile };
        if (isAbsent && mayCreate)
            context.Warnings.Add($"There is no vault at {put.Location} yet, so vault {update.Name} is created empty.");
        else if (isAbsent)
            throw Invalid(
                "location",
                $"there is no vault at {put.Location}. Check the location, and that its disk is mounted."
                    + (update.Before is null ? $" {HowToCreate(update.Name)}" : "")
            );
        else if (failure is not null && (mayCreate || put.VaultPassword is not null))
            throw failure;
        else if (failure is not null)
            context.Warnings.Add($"Vault {update.Name} cannot be reached: {failure.Message}");
        else if (update.Before is null && !hasPassword)
            throw Invalid(Password, $"is required, because there is a vault at {put.Location} already.");
    }

    public override async Task SaveAsync(ObjectUpdate update, ConfigurationContext context)
    {
        var (put, call) = (RequestOf(update), VaultApi.Put.At(update.Name));
        var isTaken = context.Vaults.All.Any(other => other.Location == put.Location);
        var create = MayCreate(update, context) && !isTaken;
        try
        {
            await context.SaveAsync(call, put with { Create = create });
        }
        catch (HoldfastException exists) when (create && exists.Code == "vault.exists")
        {
            await context.SaveAsync(call, put);
        }

        if (Find(update.Name, context) is { SheetUnsaved: true })
            context.Warnings.Add(
                $"Save the recovery sheet of vault {update.Name}: holdfast vault sheet {update.Name}. "
                    + "Without the password, the backups cannot be read."
            );
    }

    public override Task DeleteAsync(string objectName, ConfigurationContext context) =>
        context.Api.CallAsync(VaultApi.Delete.At(objectName));

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) =>
        jsonPath switch
        {
            "revision" or "create" => null,
            Password or "login.password" => field with { Key = "password", Shape = SecretShape.Password },
            _ => field,
        };

    protected override object Standardize(object value) =>
        (VaultPut)value with
        {
            Node = NodeName.Normalize(((VaultPut)value).Node),
        };

    private static VaultRecord? Find(string name, ConfigurationContext context) =>
        context.Vaults.All.FirstOrDefault(vault => vault.Name == name);

    private static bool MayCreate(ObjectUpdate update, ConfigurationContext context) =>
        update.Before is null && context.NewVaults.Contains(update.Name);

    private static string HowToCreate(string name) => $"To initialize a new, empty vault, add --create-vault {name}.";

    private static bool IsMoved(JsonObject stored, JsonObject declared) =>
        Parse(stored).Location != Parse(declared).Location;

    private static bool IsElsewhere(ObjectUpdate update) =>
        update.Before is not { } stored
        || IsMoved(stored, update.After)
        || Parse(stored).Node != Parse(update.After).Node;

    // Without the credentials that stay, because a request that contains any cannot wait for approval.
    private static VaultPut RequestOf(ObjectUpdate update)
    {
        var (put, stored) = (Parse(update.After), update.Before is { } before ? Parse(before) : null);
        return put with
        {
            VaultPassword = put.VaultPassword == stored?.VaultPassword ? null : put.VaultPassword,
            Login = put.Login == stored?.Login && put.Location == stored?.Location ? null : put.Login,
        };
    }
}
