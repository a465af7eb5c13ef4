using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Cli.ReplicatedDisks;

/// <summary>The options that say where the copies of a disk are.</summary>
internal sealed class DiskLocationOptions
{
    public Option<string[]> On { get; } = Arguments.Repeated("--on", "A member and its block device.", "NODE:DEVICE");

    public Option<string[]> Metadata { get; } =
        Arguments.Repeated("--metadata", "A blank device for the metadata of an adopted disk.", "NODE:DEVICE");

    public Option<string[]> Address { get; } =
        Arguments.Repeated("--address", "The address for replication. The default is the cluster address.", "NODE:IP");

    public DiskLocation[] Read(Invocation run, int count)
    {
        var (devices, metadata, addresses) = (Pairs(run, On), Pairs(run, Metadata), Pairs(run, Address));
        if (devices.Count != count)
            throw new UsageException("invalid", $"Give --on NODE:DEVICE {(count == 1 ? "once" : "twice")}.");
        if (metadata.Keys.Concat(addresses.Keys).Except(devices.Keys).FirstOrDefault() is { } stray)
            throw new UsageException("invalid", $"--metadata or --address names node {stray}, but --on does not.");
        return
        [
            .. devices.Select(on => new DiskLocation(
                on.Key,
                on.Value,
                metadata.GetValueOrDefault(on.Key),
                addresses.GetValueOrDefault(on.Key)
            )),
        ];
    }

    private static OrderedDictionary<string, string> Pairs(Invocation run, Option<string[]> option)
    {
        OrderedDictionary<string, string> pairs = [];
        foreach (var text in run.Get(option) ?? [])
        {
            if (text.Split(':', 2) is not [{ Length: > 0 } node, { Length: > 0 } value])
                throw new UsageException("invalid", $"{option.Name} is '{text}'; it must be {option.HelpName}.");
            if (!pairs.TryAdd(NodeName.Normalize(node), value))
                throw new UsageException("invalid", $"{option.Name} names node {node} twice.");
        }

        return pairs;
    }
}
