using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>Lists and revokes join tokens.</summary>
internal sealed class JoinTokenStore(IClusterStore store, TimeProvider time)
{
    public async Task<IReadOnlyList<JoinTokenInfo>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. from record in (await store.ReadAsync(RegistryKeys.Tokens, cancellationToken)).Records.Values
            let token = RegistryJson.Decode(record.Value, RegistryJson.Default.TokenRecord)
            where token.UsedBy is null && token.Expires > time.GetUtcNow()
            orderby token.Expires
            select new JoinTokenInfo(record.Key[RegistryKeys.Tokens.Length..], token.Expires),
        ];

    /// <exception cref="HoldfastException">Codes <c>token.not-found</c>, <c>token.used</c>.</exception>
    public async Task<string> RevokeAsync(string id, CancellationToken cancellationToken)
    {
        var key = RegistryKeys.Tokens + id;
        while (true)
        {
            if (
                !(await store.ReadAsync(RegistryKeys.Tokens, cancellationToken)).Records.TryGetValue(key, out var found)
            )
                throw new HoldfastException(
                    ErrorKind.NotFound,
                    "token.not-found",
                    $"Join token {id} does not exist.",
                    "See 'holdfast cluster token --list'."
                );
            if (RegistryJson.Decode(found.Value, RegistryJson.Default.TokenRecord).UsedBy is { } node)
                throw new HoldfastException(
                    ErrorKind.Forbidden,
                    "token.used",
                    $"Join token {id} was already used, by {node}.",
                    $"If that node is not yours, run: holdfast node revoke {node}"
                );

            // An admission compares the token's revision too, so only one of the two succeeds.
            switch (await store.CommitAsync(new([new(key, found.Revision)], [new(key, null)]), cancellationToken))
            {
                case CommitOutcome.Committed:
                    return $"Join token {id} is revoked.";
                case CommitOutcome.Unknown unknown:
                    throw new StoreUnavailableException($"The join token may not have been revoked: {unknown.Reason}");
            }
        }
    }
}
