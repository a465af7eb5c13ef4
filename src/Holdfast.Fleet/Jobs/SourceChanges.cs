using System.Collections.Immutable;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Storage;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet.Jobs;

/// <summary>What a job backs up, as stored in <c>sources.json</c>.</summary>
/// <param name="Digest">Identifies its kind, command and database.</param>
/// <param name="Since">When it last began to back up something else; null if it never did.</param>
internal sealed record JobSource(IReadOnlyList<string> Paths, string Digest, DateTimeOffset? Since = null);

/// <summary>
/// Remembers when each job's source changed, because a job keeps its name then. It also remembers removed jobs, whose
/// backups count again when they return.
/// </summary>
internal sealed class SourceChanges
{
    private readonly string _path;
    private ImmutableDictionary<string, JobSource> _sources;

    /// <param name="jobs">The stored jobs. A release saved them without their sources.</param>
    public SourceChanges(string dataDirectory, IEnumerable<FleetJob> jobs, List<string> warnings)
    {
        _path = Path.Join(dataDirectory, "sources.json");
        _sources = jobs.ToImmutableDictionary(job => job.Name, SourceOf)
            .SetItems(RecordFile.TryRead(_path, StoredJson.Default.JobSources, warnings) ?? []);
    }

    /// <summary>Returns the time before which a job's backups lack some of its present source.</summary>
    public DateTimeOffset? Since(string job) => _sources.GetValueOrDefault(job)?.Since;

    public void Record(IEnumerable<FleetJob> jobs, DateTimeOffset now)
    {
        var sources = _sources.SetItems(jobs.ToDictionary(job => job.Name, Compare));
        RecordFile.Write(_path, sources, StoredJson.Default.JobSources);
        _sources = sources;

        JobSource Compare(FleetJob job)
        {
            var source = SourceOf(job);
            if (!_sources.TryGetValue(job.Name, out var known))
                return source;

            var isCovered = known.Digest == source.Digest && !source.Paths.Except(known.Paths).Any();
            return source with { Since = isCovered ? known.Since : now };
        }
    }

    private static JobSource SourceOf(FleetJob job)
    {
        var (instance, database) = (
            job.SqlServer?.GetValueOrDefault("instance"),
            job.SqlServer?.GetValueOrDefault("database")
        );
        var text = string.Join('\0', job.Kind, job.Command, job.DataName, job.Engine, instance, database);
        return new(job.Paths, FleetSecret.Hash(text));
    }
}
