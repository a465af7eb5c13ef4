using System.Collections.Immutable;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Machines;

internal sealed record MultiUseToken(string SecretHash, FleetToken Token);

/// <summary>The enrollment tokens that admit many machines, in <c>tokens.json</c>.</summary>
internal sealed class MultiUseTokenStore
{
    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly TimeProvider _time;
    private ImmutableList<MultiUseToken> _tokens;

    public MultiUseTokenStore(string dataDirectory, TimeProvider time, List<string> warnings)
    {
        (_path, _time) = (Path.Join(dataDirectory, "tokens.json"), time);
        _tokens = RecordFile.TryRead(_path, StoredJson.Default.ImmutableListMultiUseToken, warnings) ?? [];
    }

    private ImmutableList<MultiUseToken> Unexpired => _tokens.FindAll(one => _time.GetUtcNow() < one.Token.Expires);

    public List<FleetToken> List() => [.. Unexpired.Select(one => one.Token)];

    public FleetToken? Find(string secretHash) => Unexpired.Find(one => one.SecretHash == secretHash)?.Token;

    public void Add(string secretHash, FleetToken token) =>
        Update(tokens =>
            tokens.Exists(one => one.Token.Name == token.Name)
                ? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "fleet.token-exists",
                    $"There is already an enrollment token {token.Name}.",
                    "Choose another name, or revoke that token."
                )
                : tokens.Add(new(secretHash, token))
        );

    public void Revoke(string name) =>
        Update(tokens => tokens.Remove(tokens.Find(one => one.Token.Name == name) ?? throw FleetToken.NotFound(name)));

    public void AddUses(string secretHash, int uses) =>
        Update(tokens =>
            tokens.ConvertAll(one =>
                one.SecretHash == secretHash
                    ? one with
                    {
                        Token = one.Token with { Used = one.Token.Used + uses },
                    }
                    : one
            )
        );

    private void Update(Func<ImmutableList<MultiUseToken>, ImmutableList<MultiUseToken>> change)
    {
        lock (_lock)
        {
            var changed = change(Unexpired);
            RecordFile.Write(_path, changed, StoredJson.Default.ImmutableListMultiUseToken);
            _tokens = changed;
        }
    }
}
