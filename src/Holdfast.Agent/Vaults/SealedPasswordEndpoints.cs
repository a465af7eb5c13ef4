using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Agent.Logins;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Vaults;

/// <summary>Saves, reveals and deletes sealed vault passwords for the management service.</summary>
internal sealed class SealedPasswordEndpoints(LocalNode local, VaultLogins secrets)
{
    public void Map(NodeRoutes routes)
    {
        routes.Map(NodeVaultApi.SealPassword, (http, request) => SealAsync(request, http.RequestAborted));
        routes.Map(NodeVaultApi.ListPasswordUsers, (http, request) => UsersAsync(request, http.RequestAborted));
        routes.Map(NodeVaultApi.DeletePassword, (http, request) => DeleteAsync(request, http.RequestAborted));
        routes.Map(NodeVaultApi.Reveal, (http, request) => RevealAsync(request, http.RequestAborted));
    }

    private static bool Uses(RoleSpec role, string reference) =>
        role
            .Resources.SelectMany(resource => resource.Properties.Values)
            .Any(value => value.ToString().Contains(reference, StringComparison.Ordinal));

    private async Task<string> SealAsync(SealPasswordRequest request, CancellationToken cancellationToken)
    {
        await secrets.SealPasswordAsync(request.Reference, request.Password, cancellationToken);
        return $"The password {request.Reference} was encrypted and saved.";
    }

    private async Task<SealedPasswordUsers> UsersAsync(
        SealedPasswordRequest request,
        CancellationToken cancellationToken
    )
    {
        await local.Feed.RefreshAsync(cancellationToken);
        var roles = local.Feed.Current!.View.Roles.Values.Select(role => role.Value);
        return new([.. roles.Where(role => Uses(role, request.Reference ?? "")).Select(role => role.Name.Value)]);
    }

    private async Task<string> DeleteAsync(SealedPasswordRequest request, CancellationToken cancellationToken)
    {
        if ((await UsersAsync(request, cancellationToken)).Roles is [var user, ..])
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "vault.password-in-use",
                $"The password {request.Reference} is used by {user}.",
                "Change or delete that role or job first."
            );
        }

        await secrets.DeletePasswordAsync(request.Reference, cancellationToken);
        return $"The password {request.Reference} was deleted.";
    }

    private async Task<VaultAccessInfo> RevealAsync(VaultAccessRequest request, CancellationToken cancellationToken)
    {
        var (location, file) = (request.Location ?? "", request.PasswordFile ?? "");
        var found = await secrets.FindAsync([location, file], cancellationToken);
        var password = SealedPassword.IsReference(file)
            ? found.GetValueOrDefault(file)?.Password ?? throw SealedPassword.Missing(file)
            : null;
        return new(location, file, password, found.GetValueOrDefault(location));
    }
}
