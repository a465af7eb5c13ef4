using System.Globalization;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Recoveries;

/// <summary>Translates a request into a role with one resource. The node validates the values. Pure.</summary>
internal static class RecoveryDeclaration
{
    public static string ResourceNameOf(RecoveryKind kind) =>
        kind switch
        {
            RecoveryKind.Mount => "mount",
            RecoveryKind.InstantRestore => "restore",
            RecoveryKind.Iscsi => "iscsi",
            _ => "vm",
        };

    /// <summary>Refuses missing fields, and fields that the kind would ignore.</summary>
    /// <exception cref="HoldfastException"><c>recovery.invalid</c>.</exception>
    public static void Validate(StartRecoveryRequest request)
    {
        var isRestore = request.Kind == RecoveryKind.InstantRestore;
        var isOfFiles = isRestore && request.Database is null;
        (string Field, bool IsMisplaced)[] fields =
        [
            ("database", request.Database is not null && !isRestore),
            ("target", request.Target is not null && request.Kind is RecoveryKind.Iscsi or RecoveryKind.Vm),
            ("stateDirectory", request.StateDirectory is not null && isRestore),
            ("inside", request.Inside && request.Kind != RecoveryKind.Mount),
            ("imageFormat", request.ImageFormat is not null && isRestore),
            ("iscsi", request.Iscsi is not null && request.Kind != RecoveryKind.Iscsi),
            ("vm", request.Vm is not null && request.Kind != RecoveryKind.Vm),
            ("ownershipByName", request.OwnershipByName is not null && !isOfFiles),
            ("replaceSource", request.ReplaceSource && !isOfFiles),
            ("database.only", request.Database?.Only is not null),
        ];
        if (fields.FirstOrDefault(field => field.IsMisplaced).Field is { } misplaced)
            throw Invalid($"{misplaced}: does not apply to this kind of recovery.");
        if (isRestore && request.Target is null)
            throw Invalid("target: is missing.");
        if (request.Target is not null)
            RequirePath("target", request.Target);
        if (request.StateDirectory is not null)
            RequirePath("stateDirectory", request.StateDirectory);

        if (request.Database is null)
            RequireId(isRestore ? request.Snapshot?.Split(':')[0] : request.Snapshot);
        else if (request.Snapshot is not null)
            throw Invalid("database: cannot be combined with snapshot.");
        else if (request.Database.WhyNot() is var (field, reason))
            throw Invalid($"database.{field}: {reason}");
        else if (request.Database.ChangesReplay())
            throw Invalid("database: an instant restore can neither skip changes nor take server options.");
    }

    /// <summary>A name such as latest would mean another snapshot by the time that it is approved or retried.</summary>
    public static void RequireId(string? snapshot)
    {
        if (string.IsNullOrEmpty(snapshot) || !snapshot.All(char.IsAsciiHexDigitLower))
            throw Invalid($"snapshot: '{snapshot}' is not a snapshot ID. GET /snapshots lists the IDs.");
    }

    public static void RequirePath(string field, string? path)
    {
        if (
            path?.StartsWith('/') != true
            || path.Contains('\0', StringComparison.Ordinal)
            || Path.GetFullPath(path) == "/"
        )
            throw Invalid($"{field}: must be an absolute path other than /.");
    }

    public static HoldfastException Invalid(string message, ErrorDetails? details = null) =>
        new(ErrorKind.Invalid, "recovery.invalid", message, "Nothing was changed.", details: details);

    /// <param name="request">A valid request. For iSCSI, it has an address and a port.</param>
    public static string Write(string role, StartRecoveryRequest request, JobVault vault, RecoveryDirectories defaults)
    {
        var resource = new YamlBuilder()
            .Add("type", RecoveryResources.TypeOf(request.Kind))
            .Add("vault", vault.Location)
            .Add("password-file", vault.PasswordFile);
        if (request.Kind != RecoveryKind.InstantRestore)
            resource.Add("state", defaults.StateOf(request, role)).Add("image-format", request.ImageFormat);
        _ = request.Kind switch
        {
            RecoveryKind.Mount => resource
                .Add("snapshot", request.Snapshot)
                .Add("target", defaults.TargetOf(request, role))
                .Add("inside", Flag(request.Inside)),
            RecoveryKind.InstantRestore => AddRestore(resource, request),
            RecoveryKind.Iscsi => AddTarget(resource.Add("snapshots", [request.Snapshot!]), role, request.Iscsi!),
            _ => resource
                .Add("snapshot", request.Snapshot)
                .Add("firmware", request.Vm?.Firmware)
                .Add("memory", request.Vm?.Memory)
                .Add("cpus", Number(request.Vm?.Cpus))
                .Add("network", request.Vm?.Network),
        };
        var definition = new YamlBuilder()
            .Add("possible-owners", [request.Node])
            .Add("resources", new YamlBuilder().Add(ResourceNameOf(request.Kind), resource));
        return new YamlBuilder().Add("roles", new YamlBuilder().Add(role, definition)).ToString();
    }

    private static YamlBuilder AddRestore(YamlBuilder resource, StartRecoveryRequest request) =>
        request.Database is not { } database
            ? resource
                .Add("target", request.Target)
                .Add("snapshot", request.Snapshot)
                .Add("ownership-by-name", request.OwnershipByName is { } byName ? (byName ? "yes" : "no") : null)
                .Add("replace-source", Flag(request.ReplaceSource))
            : resource
                .Add("target", request.Target)
                .Add("database", database.Name)
                .Add("database-id", database.Id)
                .Add("target-time", database.Time?.ToString("O", CultureInfo.InvariantCulture))
                .Add("target-lsn", database.Lsn)
                .Add("target-xid", Number(database.Transaction))
                .Add("target-gtid", database.Gtid) // The resource refuses it, and so it is not silently ignored.
                .Add("immediate", Flag(database.Immediate))
                .Add("timeline", Number(database.Timeline))
                .Add("base", database.Base)
                .Add("until-snapshot", database.UntilSnapshot)
                .Add("replace-source", Flag(database.ReplaceSource));

    private static YamlBuilder AddTarget(YamlBuilder resource, string role, IscsiTargetRequest options) =>
        resource
            .Add("iqn", options.Iqn ?? $"iqn.2026-01.local.holdfast:{role}")
            .Add("address", options.Address)
            .Add("port", Number(options.Port))
            .Add("chap-user", options.ChapUser)
            .Add("chap-secret-file", options.ChapSecretFile)
            .Add("allow-initiators", options.AllowInitiators ?? [])
            .Add("no-auth", Flag(options.NoAuth));

    private static string? Flag(bool isSet) => isSet ? "yes" : null;

    private static string? Number(IFormattable? number) => number?.ToString(null, CultureInfo.InvariantCulture);
}
