using System.Collections.Immutable;
using System.Text;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Reads the keys <c>endpoints</c> and <c>source</c> of a sync.</summary>
internal static class SyncEndpointReader
{
    private const int MaxPathBytes = 1024;

    /// <summary>Returns the valid endpoints, the source first.</summary>
    /// <param name="mode">Null if the rule is invalid.</param>
    public static ImmutableArray<SyncEndpointSpec> Read(YamlFields sync, SyncMode? mode, YamlReading reading)
    {
        var (path, source) = (sync.PathOf("endpoints"), sync.TakeText("source"));
        if (sync.Take("endpoints") is not { } node)
        {
            reading.Report(path, "is missing; list two or more, such as a: { node: NODE, path: /srv/data }.", null);
            return [];
        }

        if (YamlFields.Of(node, path, reading)?.TakeRest() is not { } entries)
            return [];
        if (entries.Count is < 2 or > SyncSpec.MaxEndpoints)
        {
            reading.Report(path, $"has {entries.Count}; a sync needs 2 to {SyncSpec.MaxEndpoints} endpoints.", null);
            return [];
        }

        var names = entries.Select(entry => entry.Key).ToList();
        var sourceProblem = (mode, source) switch
        {
            (null, _) or (SyncMode.MultiWay, null) => null,
            (SyncMode.MultiWay, _) => "does not apply to rule: multi-way, in which every endpoint is a source.",
            (_, null) => $"is missing; name the endpoint to copy from: {string.Join(" or ", names)}.",
            _ => names.Contains(source) ? null : NearestName.Sentence("endpoint", source, names),
        };
        if (sourceProblem is not null)
            reading.Report(sync.PathOf("source"), sourceProblem, null);

        List<SyncEndpointSpec> endpoints = [];
        foreach (var (name, body) in entries.OrderBy(entry => entry.Key != source))
        {
            if (!EntityName.IsValid(name))
                reading.Report($"{path}.{name}", DeclarationErrors.InvalidName("endpoint", name), null);
            else if (
                YamlFields.Of(body, $"{path}.{name}", reading) is { } fields
                && Read(name, fields, reading) is { } one
            )
                endpoints.Add(one);
        }

        return [.. endpoints];
    }

    public static string? TakeUser(YamlFields fields) =>
        fields.TakeParsed<string?>("user", null, text =>
            text.Length is > 0 and <= 256 && text[0] != '-' && !text.Any(char.IsControl)
                ? (text, null)
                : (null, "is not a valid account name.")
        );

    private static SyncEndpointSpec? Read(string name, YamlFields fields, YamlReading reading)
    {
        var node = fields.TakeParsed<NodeName?>("node", null, text =>
            EntityName.IsValid(NodeName.Normalize(text))
                ? (new NodeName(text), null)
                : (null, DeclarationErrors.InvalidName("node", text))
        );
        var role = fields.TakeParsed<RoleName?>("role", null, text =>
            EntityName.IsValid(text) ? (new RoleName(text), null) : (null, DeclarationErrors.InvalidName("role", text))
        );
        var path = fields.TakeParsed<string?>("path", null, ParsePath);
        var user = TakeUser(fields);
        fields.RefuseRest("sync endpoint");
        if (reading.IsReported(fields.Path))
            return null;
        if ((node is null) == (role is null))
            reading.Report(fields.Path, "needs either node (a member or client machine) or role.", null);
        else if (path is null)
            reading.Report(fields.PathOf("path"), "is missing; give the absolute path of a directory.", null);
        else
            return new(name, path, node, role, user);
        return null;
    }

    // Paths are stored in one spelling, so that overlaps can be found by comparing text.
    private static (string?, string?) ParsePath(string text)
    {
        var parts = text.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var problem =
            Encoding.UTF8.GetByteCount(text) > MaxPathBytes ? $"is longer than {MaxPathBytes} bytes."
            : text.Any(char.IsControl) ? "contains a control character."
            : !text.StartsWith('/') ? $"is '{text}'; it must be an absolute path."
            : parts.Length == 0 ? "is the root directory, which cannot be synced; choose a directory below it."
            : parts.Any(part => part is "." or "..") ? $"is '{text}'; it must not contain . or .. components."
            : parts.Contains(".holdfast") ? $"is '{text}'; .holdfast directories are never synced."
            : null;
        return (problem is null ? $"/{string.Join('/', parts)}" : null, problem);
    }
}
