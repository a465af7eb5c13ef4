using Holdfast.Agent.Logins;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Looks;

/// <summary>Changes vaults, and reads out of them, with the product's own commands.</summary>
internal static class VaultActs
{
    private const string FromInput = "/dev/stdin"; // The one way to a command that nobody else on the machine can see.

    /// <summary>Does it here.</summary>
    /// <returns>JSON.</returns>
    /// <exception cref="HoldfastException">What the command says, or codes <c>vault-act.invalid</c>, <c>look.timeout</c>.</exception>
    public static async Task<byte[]> HereAsync(VaultActRequest request, VaultLogins logins, TimeProvider time, CancellationToken cancellationToken) =>
        (await OwnCommand.RunAsync(ArgumentsOf(request), logins, time, cancellationToken, request.Password)).Answer;

    /// <summary>The command line of an act.</summary>
    /// <exception cref="HoldfastException">Code <c>vault-act.invalid</c>.</exception>
    internal static string[] ArgumentsOf(VaultActRequest request)
    {
        string[] vault = ["--json", "--vault", Given(request.Vault, "vault"), "--password-file", Given(request.PasswordFile, "passwordFile")];
        return request.Act switch
        {
            VaultAct.Create => ["vault", "init", .. vault, .. request.Like is { } like ? ["--copy-chunker-params-from", like, "--from-password-file", Given(request.LikePasswordFile, "likePasswordFile")] : (string[])[]],
            VaultAct.AddKey when request.Password is null == request.NewPasswordFile is null => throw Invalid("password: set exactly one of password and newPasswordFile."),
            VaultAct.AddKey when request.Password is { } password && string.IsNullOrWhiteSpace(password) => throw Invalid("password: is empty."),
            VaultAct.AddKey => ["vault", "key", "add", .. vault, "--new-password-file", request.NewPasswordFile ?? FromInput],
            VaultAct.RemoveKey => ["vault", "key", "remove", .. vault, "--", Given(request.Key, "key")],
            VaultAct.Unlock => ["vault", "unlock", .. vault, .. request.All ? (string[])["--remove-all"] : []],
            _ => throw Invalid("act: is not a supported action."),
        };
    }

    /// <summary>The command line that prints a file or folder.</summary>
    /// <exception cref="HoldfastException">Code <c>vault-act.invalid</c>.</exception>
    internal static string[] ArgumentsOf(DumpRequest request) =>
        ["dump", "--json", .. request.Inside ? (string[])["--inside"] : [], "--vault", Given(request.Vault, "vault"), "--password-file", Given(request.PasswordFile, "passwordFile"), "--", Given(request.Snapshot, "snapshot"), Given(request.Path, "path")];

    private static string Given(string? value, string name) => !string.IsNullOrEmpty(value) ? value : throw Invalid($"{name}: is missing.");

    private static HoldfastException Invalid(string reason) => new(ErrorKind.Invalid, "vault-act.invalid", reason, "Nothing was changed.");
}
