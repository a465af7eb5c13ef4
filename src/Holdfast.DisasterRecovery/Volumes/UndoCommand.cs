using Holdfast.Cluster.Roles;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The command that brings back what a recovery has saved.</summary>
internal static class UndoCommand
{
    /// <returns>Null if no disk was saved.</returns>
    public static string? Of(DisasterRecoveryContext context, string role, WriteBack held, bool allowMixedTimes)
    {
        var saved = held.AllDisks().Where(disk => disk.SafetyCopy is not null).ToList();
        if (saved is not [{ SafetyCopy.Vault: var vault, Order.PasswordFile: var nodesPassword }, ..])
            return null;

        var ids = saved
            .Select(disk => disk.SafetyCopy!)
            .Where(copy => copy.Vault == vault)
            .Select(copy => copy.Snapshot[..8]);
        string[] vaultOptions =
            vault == context.VaultLocation ? context.VaultArguments()
            : nodesPassword is ['/', ..] ? ["--vault", vault, "--password-file", nodesPassword]
            : ["--vault", vault];
        string[] mixed = allowMixedTimes ? ["--allow-mixed-times"] : [];
        return Format(context, [role, "--snapshot", string.Join(',', ids), .. mixed], vaultOptions);
    }

    /// <param name="kept">The name of the recovery directory with the VM's former files.</param>
    public static string OfVm(DisasterRecoveryContext context, string role, string kept) =>
        Format(context, [role, "--undo", kept], context.VaultArguments());

    private static string Format(DisasterRecoveryContext context, string[] choices, string[] vaultOptions)
    {
        string[] words =
        [
            .. choices,
            .. context.ClusterChoice is { } cluster ? (string[])["--cluster", cluster] : [],
            .. vaultOptions,
        ];
        return $"holdfast recover volume {string.Join(' ', words.Select(PlanText.Quote))}";
    }
}
