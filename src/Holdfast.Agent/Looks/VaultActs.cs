using Holdfast.Cluster;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Looks;

/// <summary>Changes vaults through helpers, and streams files out of them.</summary>
internal static class VaultActs
{
    /// <summary>Does it here.</summary>
    /// <returns>JSON.</returns>
    /// <exception cref="HoldfastException">The helper's error, or codes <c>vault-act.invalid</c>, <c>look.timeout</c>.</exception>
    public static Task<byte[]> HereAsync(VaultActRequest request, LocalHelpers helpers, CancellationToken cancellationToken)
    {
        string?[] secrets = [Given(request.Vault, "vault"), Given(request.PasswordFile, "passwordFile"), request.NewPasswordFile, request.Like, request.LikePasswordFile];
        return request.Act switch
        {
            VaultAct.Create when request is { Like: not null, LikePasswordFile: null or "" } => throw Invalid("likePasswordFile: is missing."),
            VaultAct.Create => helpers.CallAsync(VaultChangeHelpers.CreateVault, request, secrets, null, cancellationToken),
            VaultAct.AddKey when request.Password is null == request.NewPasswordFile is null => throw Invalid("password: set exactly one of password and newPasswordFile."),
            VaultAct.AddKey when request.Password is { } password && string.IsNullOrWhiteSpace(password) => throw Invalid("password: is empty."),
            VaultAct.AddKey => helpers.CallAsync(VaultChangeHelpers.AddKey, request, secrets, null, cancellationToken),
            VaultAct.RemoveKey when string.IsNullOrEmpty(request.Key) => throw Invalid("key: is missing."),
            VaultAct.RemoveKey => helpers.CallAsync(VaultChangeHelpers.RemoveKey, request, secrets, null, cancellationToken),
            VaultAct.Unlock => helpers.CallAsync(VaultChangeHelpers.UnlockVault, request, secrets, null, cancellationToken),
            _ => throw Invalid("act: is not a supported action."),
        };
    }

    /// <summary>The command line that prints a file or folder.</summary>
    /// <exception cref="HoldfastException">Code <c>vault-act.invalid</c>.</exception>
    internal static string[] ArgumentsOf(DumpRequest request) =>
        ["dump", "--json", .. request.Zip ? (string[])["--archive", "zip"] : [],
            .. request.Inside ? (string[])["--inside", .. request.InsideOptions?.ToArguments() ?? []] : [], "--vault", Given(request.Vault, "vault"), "--password-file", Given(request.PasswordFile, "passwordFile"), "--", Given(request.Snapshot, "snapshot"), Given(request.Path, "path")];

    private static string Given(string? value, string name) => !string.IsNullOrEmpty(value) ? value : throw Invalid($"{name}: is missing.");

    private static HoldfastException Invalid(string reason) => new(ErrorKind.Invalid, "vault-act.invalid", reason, "Nothing was changed.");
}
