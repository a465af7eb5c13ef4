using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>An existing database that becomes the first primary.</summary>
/// <param name="Data">Its data directory, which that member goes on using.</param>
/// <param name="ConfigDirectory">The directory of its <c>postgresql.conf</c>, if that is not the data directory.</param>
internal sealed record PostgresAdoption(NodeName Node, string Data, string? ConfigDirectory);

/// <summary>A <c>postgresql</c> resource with its defaults. An invalid value, which validation reports, reads as the default.</summary>
internal sealed record PostgresSettings
{
    public const int DefaultPort = 5432;
    public const string DefaultPgHba = "hostssl all all all scram-sha-256";
    public const long DefaultMaxSlotWalBytes = 4L << 30;

    public static readonly TimeSpan DefaultWriteTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Gets <c>postgres</c>, or the only usable account when the node does not run as root.</summary>
    public static string DefaultUser { get; } = Environment.IsPrivilegedProcess ? "postgres" : Environment.UserName;

    /// <summary>Gets the replicated role, never one of its instances.</summary>
    public required RoleName Role { get; init; }

    public required int Port { get; init; }

    /// <summary>Gets the declared data directory. A member uses <see cref="DataOn"/>.</summary>
    public required string Data { get; init; }

    /// <summary>Gets the operating system account of the server.</summary>
    public required string User { get; init; }

    /// <summary>Gets the directory of the programs; null for the data's version, or else the newest installed.</summary>
    public string? Bin { get; init; }

    public required ReplicationSpec Replication { get; init; }

    public long MaxSlotWalBytes { get; init; } = DefaultMaxSlotWalBytes;

    /// <summary>Gets how long diverged WAL is kept; null for ever.</summary>
    public TimeSpan? DivergedWalRetention { get; init; }

    /// <summary>Gets how long a primary may complete no write before it counts as stalled.</summary>
    public TimeSpan WriteTimeout { get; init; } = DefaultWriteTimeout;

    /// <summary>Gets how long each delayed standby waits before it applies a commit.</summary>
    public ImmutableSortedDictionary<NodeName, TimeSpan> ApplyDelays { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    public int? HealthPort { get; init; }

    public PostgresAdoption? Adopt { get; init; }

    /// <summary>Gets the backup that the first primary is restored from; empty for none.</summary>
    public ImmutableSortedDictionary<string, string> Restore { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Gets whether a standby is cloned from the latest backup instead of the primary.</summary>
    public bool CloneFromVault { get; init; }

    /// <summary>Gets the user's parameters, with lower-case names and unquoted values.</summary>
    public ImmutableSortedDictionary<string, string> Parameters { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Gets the user's <c>pg_hba.conf</c> lines, which follow the members' own.</summary>
    public ImmutableArray<string> PgHba { get; init; } = [];

    /// <summary>Gets a counter that <c>database restart</c> raises; a server started under a lower one restarts in its turn.</summary>
    public long RestartRequests { get; init; }

    /// <summary>The settings of a role or of one of its instances; null if it has no <c>postgresql</c> resource.</summary>
    public static PostgresSettings? Find(RoleSpec role) =>
        role.Resources.FirstOrDefault(resource => resource.Type == PostgresKeys.Type) is { } found
            ? Of(role, found)
            : null;

    public static PostgresSettings Of(RoleSpec role, ResourceSpec resource)
    {
        var replication = ReplicationOf(resource);
        return new()
        {
            Role = role.Name.Role,
            Port = resource.Port() ?? DefaultPort,
            Data = MemberDirectories.Declared(role.Name, resource),
            User = resource.Text(PostgresKeys.User) ?? DefaultUser,
            Bin = DirectoryOf(resource, PostgresKeys.Bin),
            Replication = replication,
            MaxSlotWalBytes = SizeOf(resource, PostgresKeys.MaxSlotWal) ?? DefaultMaxSlotWalBytes,
            DivergedWalRetention = RetentionOf(resource),
            WriteTimeout = resource.Duration(PostgresKeys.WriteTimeout, DefaultWriteTimeout),
            ApplyDelays = DelaysOf(resource),
            HealthPort = NumberOf(resource, PostgresKeys.HealthPort),
            Adopt = replication.Adopt is { } node
                ? new(
                    node,
                    MemberDirectories.Adopted(role.Name, resource),
                    DirectoryOf(resource, PostgresKeys.AdoptConfig)
                )
                : null,
            Parameters = resource
                .Map(PostgresKeys.Parameters)
                .DistinctBy(parameter => parameter.Key, StringComparer.OrdinalIgnoreCase)
                .ToImmutableSortedDictionary(
                    parameter => parameter.Key.ToLowerInvariant(),
                    parameter => parameter.Value,
                    StringComparer.Ordinal
                ),
            PgHba =
                resource.Properties.ContainsKey(PostgresKeys.PgHba) || replication.Adopt is not null
                    ? resource.Phrases(PostgresKeys.PgHba)
                    : [DefaultPgHba],
            Restore = resource.Map(PostgresKeys.Restore),
            CloneFromVault = resource.Text(PostgresKeys.CloneFrom) == "vault",
            RestartRequests = resource.RestartRequests,
        };
    }

    /// <summary>Returns the role with another <c>bin</c>, or with none.</summary>
    public static RoleSpec WithBin(RoleSpec role, string? bin)
    {
        var resource = role.Resources.First(resource => resource.Type == PostgresKeys.Type);
        var properties = bin is null
            ? resource.Properties.Remove(PostgresKeys.Bin)
            : resource.Properties.SetItem(PostgresKeys.Bin, PropertyValue.Of(bin));
        return role with { Resources = role.Resources.Replace(resource, resource with { Properties = properties }) };
    }

    /// <summary>The data directory of one member.</summary>
    public string DataOn(NodeName node) => Adopt is { } adopt && adopt.Node == node ? adopt.Data : Data;

    internal static int? NumberOf(ResourceSpec resource, string key) =>
        int.TryParse(resource.Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    internal static long? SizeOf(ResourceSpec resource, string key) =>
        resource.Text(key) is { } text && ByteSize.TryParse(text, out var bytes) ? bytes : null;

    internal static TimeSpan? RetentionOf(ResourceSpec resource) =>
        resource.Text(PostgresKeys.DivergedWalRetention) is { } text
        && Durations.TryParse(text, out var retention)
        && retention >= TimeSpan.FromHours(1)
            ? retention
            : null;

    private static string? DirectoryOf(ResourceSpec resource, string key) =>
        resource.Text(key) is { } path ? Path.TrimEndingDirectorySeparator(path) : null;

    private static NodeName? NodeOf(string? name) =>
        name is not null && EntityName.IsValid(NodeName.Normalize(name)) ? new NodeName(name) : null;

    private static ImmutableArray<NodeName> NodesOf(IEnumerable<string> names) =>
        [.. names.Select(NodeOf).OfType<NodeName>().Distinct().Order()];

    private static ImmutableSortedDictionary<NodeName, TimeSpan> DelaysOf(ResourceSpec resource)
    {
        var delays = ImmutableSortedDictionary.CreateBuilder<NodeName, TimeSpan>();
        foreach (var (name, text) in resource.Map(PostgresKeys.ApplyDelay))
        {
            if (NodeOf(name) is { } node && Durations.TryParse(text, out var delay))
                delays[node] = delay;
        }

        return delays.ToImmutable();
    }

    private static ReplicationSpec ReplicationOf(ResourceSpec resource) =>
        new()
        {
            Resource = resource.Name,
            Mode =
                resource.Text(PostgresKeys.Replication) == "asynchronous"
                    ? ReplicationMode.Asynchronous
                    : ReplicationMode.Synchronous,
            OnStandbyLoss =
                resource.Text(PostgresKeys.OnStandbyLoss) == "continue"
                    ? StandbyLossPolicy.Continue
                    : StandbyLossPolicy.Block,
            SynchronousStandbys = NumberOf(resource, PostgresKeys.SynchronousStandbys) ?? 1,
            MaxLagBytes = SizeOf(resource, PostgresKeys.MaxLag) ?? ReplicationSpec.DefaultMaxLagBytes,
            Adopt = NodeOf(resource.Text(PostgresKeys.Adopt)),
            NeverPromote = NodesOf(resource.List(PostgresKeys.NeverPromote)),
            NeverSynchronous = NodesOf(resource.List(PostgresKeys.NeverSynchronous)),
            Delayed = NodesOf(resource.Map(PostgresKeys.ApplyDelay).Keys),
            IsRestored = resource.Map(PostgresKeys.Restore).Count > 0,
        };
}
