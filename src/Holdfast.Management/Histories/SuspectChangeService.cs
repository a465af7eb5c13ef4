using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Histories;

/// <summary>Accepts a change that made an item's backups suspect (ADR 164).</summary>
internal sealed class SuspectChangeService(
    AgentLink agent,
    PolicyDesk policies,
    VaultDesk vaults,
    RetentionPreviews previews
)
{
    /// <param name="by">Null for a dry run.</param>
    /// <exception cref="HoldfastException">Codes <c>snapshot.not-found</c> and <c>snapshot.not-suspect</c>.</exception>
    public async Task<AcceptChangeResult> AcceptAsync(
        string name,
        AcceptChangeRequest request,
        Person? by,
        CancellationToken token
    )
    {
        if (request.Snapshot is not [_, ..] id || !id.All(char.IsAsciiHexDigit))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "snapshot-act.invalid",
                "snapshot: must be the ID of a suspect snapshot.",
                "'holdfast coverage' shows it. Nothing was changed."
            );

        var vault = vaults.Require(name);
        var node = RetentionPreviews.NodeOf(vault, await policies.RolesAsync(token)) ?? vaults.NodeFor(vault);
        var report = await previews.AskAsync(vault, node, new() { AcceptedSnapshot = id }, token);
        var effect = $"{RetentionText.Expiry(report)} Copies, and prune jobs without a policy, follow their own rules.";
        if (by is null)
            return new(effect, report);

        var act = new SnapshotActRequest(SnapshotAct.AcceptChange, vault.Location, vault.PasswordFile);
        var output = await agent.DownloadAsync(NodeVaultApi.ChangeSnapshot.At(node, id), act, token, by.Caller);
        LookOutput.Read(RetentionHelpers.AcceptChange, output);
        vaults.Outdate(vault.Name);
        return new($"The change is accepted. {effect}", report);
    }
}
