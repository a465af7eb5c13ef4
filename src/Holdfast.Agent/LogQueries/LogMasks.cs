using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Agent.Resources;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.LogQueries;

/// <summary>
/// Remembers fingerprints of each role's secrets, because a log outlives the configuration: a value stays masked after
/// it is replaced, and after its role is deleted. Callers take turns.
/// </summary>
internal sealed class LogMasks(string path, OpenSecret open)
{
    private const int Format = 1;
    private const int MaxFormerValues = 1000;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Dictionary<string, (RoleSpec Role, object Secrets, string[] Values)> _current = [];
    private readonly Dictionary<string, string> _problems = [];
    private bool _isUnsaved;

    private StoredFingerprints Stored => field ??= Load();

    public async Task LearnAsync(ClusterView view, CancellationToken cancellationToken)
    {
        _problems.Clear();
        foreach (var role in view.Roles.Values.Select(role => role.Value))
        {
            var name = role.Name.Value;
            var known = _current.GetValueOrDefault(name);
            if (ReferenceEquals(known.Role, role) && ReferenceEquals(known.Secrets, view.EnvironmentSecrets))
                continue;
            if (await TryFindAsync(role, cancellationToken) is not { } values)
                continue;
            var former = Stored.Roles.GetValueOrDefault(name, []);
            var present = values.Select(value => Fingerprint.Of(value.Key, value.Value, Stored.Salt)).ToList();
            if (present.Except(former).Any())
                (Stored.Roles[name], _isUnsaved) = (
                    [.. present, .. former.Except(present).Take(MaxFormerValues)],
                    true
                );
            _current[name] = (role, view.EnvironmentSecrets, [.. values.Keys]);
        }

        foreach (var deleted in _current.Keys.Where(name => !view.Roles.ContainsKey(new(name))).ToList())
            _current.Remove(deleted);
    }

    /// <summary>The mask of a role, or of all roles.</summary>
    /// <exception cref="HoldfastException">Code <c>logs.withheld</c>.</exception>
    public LogMask Of(string? role) =>
        role is null ? new([.. Stored.Roles.Values.SelectMany(all => all)], Stored.Salt, [])
        : _problems.TryGetValue(role, out var problem) ? throw Withheld(problem)
        : new(Stored.Roles.GetValueOrDefault(role, []), Stored.Salt, _current.GetValueOrDefault(role).Values ?? []);

    public void Save()
    {
        if (!_isUnsaved)
            return;
        DurableFile.Write(
            path,
            JsonSerializer.SerializeToUtf8Bytes(Stored, LogJson.Default.StoredFingerprints),
            OwnerOnly
        );
        _isUnsaved = false;
    }

    private static HoldfastException Withheld(string reason) =>
        new(
            ErrorKind.Conflict,
            "logs.withheld",
            $"The log is withheld, because its secrets cannot be masked: {reason}"
        );

    private async Task<Dictionary<string, string>?> TryFindAsync(RoleSpec role, CancellationToken cancellationToken)
    {
        try
        {
            return await RoleSecrets.FindAsync(role, open, cancellationToken);
        }
        catch (Exception error) when (error is HoldfastException or IOException)
        {
            _problems[role.Name.Value] = error.Message;
            return null;
        }
    }

    private StoredFingerprints Load()
    {
        if (!File.Exists(path))
            return new(Format, RandomNumberGenerator.GetBytes(16), []);
        try
        {
            var stored = JsonSerializer.Deserialize(File.ReadAllBytes(path), LogJson.Default.StoredFingerprints);
            return stored is { Format: Format, Salt: not null, Roles: not null } ? stored : throw new JsonException();
        }
        catch (JsonException)
        {
            throw Withheld($"{path} is damaged or from a newer version. Delete it to mask only current values.");
        }
    }
}
