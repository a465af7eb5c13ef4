using Holdfast.Contracts.Settings;
using Holdfast.Management.Api;
using Holdfast.Management.Link;
using Holdfast.Management.Settings;

namespace Holdfast.Management.People;

/// <summary>Reads and writes document <c>sessions</c>.</summary>
internal sealed class SessionStore(Documents documents, Func<ManagementSettings> settings, TimeProvider time)
{
    private const int MostSessions = 1000;

    private SessionsRecord Current =>
        documents.Find(SessionsRecord.Document, ManagementJson.Default.SessionsRecord) ?? new();

    /// <summary>The unexpired session of a cookie's secret.</summary>
    public SessionRecord? Find(string secret)
    {
        var (hash, now) = (Secrets.HashOf(secret), time.GetUtcNow());
        return Current.Sessions.FirstOrDefault(session =>
            session.Hash == hash && session.Expires > now && session.Expires - now <= SettingsRules.LongestSession
        );
    }

    /// <returns>The session, and the secret for the cookie.</returns>
    public async Task<(SessionRecord Session, string Secret)> OpenAsync(
        string principal,
        string? factor,
        string what,
        Person by,
        CancellationToken cancellationToken
    )
    {
        var (secret, now) = (Secrets.Make(), time.GetUtcNow());
        var expires = now.AddHours(settings().Sessions.Hours);
        var session = new SessionRecord(Secrets.HashOf(secret), principal, Secrets.Make(), expires, factor);
        await ChangeAsync(
            all => all.Where(other => other.Expires > now).TakeLast(MostSessions - 1).Append(session),
            what,
            by,
            cancellationToken
        );
        return (session, secret);
    }

    public Task EndAllAsync(string principal, Person by, CancellationToken cancellationToken) =>
        EndAsync(session => session.Person == principal, $"signed out {principal} everywhere", by, cancellationToken);

    public async Task EndAsync(
        Func<SessionRecord, bool> which,
        string what,
        Person by,
        CancellationToken cancellationToken
    )
    {
        if (Current.Sessions.Any(which))
            await ChangeAsync(all => all.Where(session => !which(session)), what, by, cancellationToken);
    }

    private async Task ChangeAsync(
        Func<IEnumerable<SessionRecord>, IEnumerable<SessionRecord>> change,
        string what,
        Person by,
        CancellationToken cancellationToken
    ) =>
        await documents.ChangeAsync(
            SessionsRecord.Document,
            ManagementJson.Default.SessionsRecord,
            present => new SessionsRecord { Sessions = [.. change((present ?? new()).Sessions)] },
            by.Did(what),
            cancellationToken
        );
}
