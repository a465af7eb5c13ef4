using System.Collections.Concurrent;
using System.Text;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Hosting;
using Holdfast.Management.People;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Rows;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>
/// A change that carries <c>Idempotency-Key</c> is carried out once: the same key within a day gives the first answer again. The key is taken before anything is done, so who
/// asks again after a takeover learns at worst that nobody knows, never a second time the same deed. While the database is away, keys count as long as this process lives.
/// </summary>
internal sealed class Idempotency(RepositoryDatabase repository)
{
    private const string Header = "Idempotency-Key";
    private const int LongestKey = 200;
    private const int MostInMemory = 1000;
    private readonly ConcurrentDictionary<string, KeptAnswer> _here = new(StringComparer.Ordinal);

    /// <summary>Carries a request out, or gives the answer of the first one.</summary>
    /// <exception cref="HoldfastException">Codes <c>idempotency.invalid</c>, <c>idempotency.reused</c>, <c>idempotency.in-progress</c>, <c>idempotency.unknown</c>.</exception>
    public async Task HandleAsync(HttpContext http, Operation operation, Person person)
    {
        var given = http.Request.Headers[Header].ToString();
        // The answers of signing in hold TOTP keys and recovery codes, which must be neither stored nor repeated.
        if (given.Length == 0 || !operation.Changes || operation.StreamAnswer is not null || operation.Level == AccessLevel.None)
        {
            await operation.Handle(http, person);
            return;
        }

        if (given.Length > LongestKey) throw new HoldfastException(ErrorKind.Invalid, "idempotency.invalid", $"{Header} has {given.Length} characters; the limit is {LongestKey}.", "Use a random UUID.");
        var seal = new AnswerSeal(person.Name, given);
        var (key, fingerprint) = (seal.Name, await FingerprintAsync(http, seal));
        var mine = new KeptAnswer(fingerprint, 0, null, null);
        if (!_here.TryAdd(key, mine))
        {
            await RepeatAsync(http, _here.TryGetValue(key, out var known) ? known : mine, fingerprint, here: true);
            return;
        }

        var recorded = await TakeAsync(seal, fingerprint, http.RequestAborted);
        if (recorded is { Earlier: { } earlier })
        {
            _here.TryRemove(key, out _);
            await RepeatAsync(http, earlier, fingerprint, here: false);
            return;
        }

        await CarryOutAsync(http, operation, person, seal, mine, recorded.Kept);
    }

    private async Task CarryOutAsync(HttpContext http, Operation operation, Person person, AnswerSeal seal, KeptAnswer mine, bool kept)
    {
        var key = seal.Name;
        var (body, gone) = (http.Response.Body, http.RequestAborted);
        using var buffer = new MemoryStream();
        http.Response.Body = buffer;
        // Who goes away will ask again with the key, and has to find an answer: what was begun for it is carried out to its end.
        http.RequestAborted = CancellationToken.None;
        try
        {
            await operation.Handle(http, person);
        }
        catch (HoldfastException problem)
        {
            await NodeApi.ProblemAsync(http, problem);
        }
        catch
        {
            _here.TryRemove(key, out _); // It is carried out no more; that nobody knows what came of it, the record goes on saying.
            throw;
        }
        finally
        {
            (http.Response.Body, http.RequestAborted) = (body, gone);
        }

        // What failed for want of a node, the store or an answer may be tried again under the same key.
        var answer = http.Response.StatusCode >= 500 ? null : mine with { Status = http.Response.StatusCode, ContentType = http.Response.ContentType, Body = Encoding.UTF8.GetString(buffer.ToArray()) };
        if (answer is null || kept) _here.TryRemove(key, out _);
        else _here[key] = answer;
        if (_here.Count > MostInMemory && _here.FirstOrDefault(item => item.Value.Status != 0).Key is { } oldest) _here.TryRemove(oldest, out _);
        if (kept) await RecordAsync(seal, answer);
        buffer.Position = 0;
        await buffer.CopyToAsync(body, http.RequestAborted);
    }

    private static async Task RepeatAsync(HttpContext http, KeptAnswer known, string fingerprint, bool here)
    {
        if (known.Fingerprint != fingerprint) throw new HoldfastException(ErrorKind.Conflict, "idempotency.reused", $"This {Header} was already used for a different request.", "Use a new key for each request.");
        if (known.Status == 0 && here) throw new HoldfastException(ErrorKind.Conflict, "idempotency.in-progress", "A request with this key is still in progress.", "Retry shortly.");
        if (known.Status == 0) throw new HoldfastException(ErrorKind.Conflict, "idempotency.unknown", "The service stopped while processing this request; the outcome is unknown.", "Check whether the change was applied. If not, retry with a new key.");
        http.Response.StatusCode = known.Status;
        http.Response.ContentType = known.ContentType;
        http.Response.Headers["Idempotent-Replayed"] = "true";
        await http.Response.WriteAsync(known.Body ?? "", http.RequestAborted);
    }

    private async Task<(bool Kept, KeptAnswer? Earlier)> TakeAsync(AnswerSeal seal, string fingerprint, CancellationToken cancellationToken)
    {
        try
        {
            var earlier = await repository.Idempotency.TakeAsync(seal.Name, fingerprint, cancellationToken);
            return (true, earlier is { Body: { } closed } ? earlier with { Body = seal.Open(closed) } : earlier);
        }
        catch (HoldfastException down) when (down.Code == "repository.down")
        {
            return (false, null);
        }
        catch
        {
            _here.TryRemove(seal.Name, out _);
            throw;
        }
    }

    private async Task RecordAsync(AnswerSeal seal, KeptAnswer? answer)
    {
        try
        {
            if (answer is null) await repository.Idempotency.ReleaseAsync(seal.Name, CancellationToken.None);
            else await repository.Idempotency.KeepAsync(seal.Name, answer with { Body = answer.Body is { } body ? seal.Close(body) : null }, CancellationToken.None);
        }
        catch (HoldfastException)
        {
            // It was carried out, and whoever asked gets their answer; asked again, nobody knows.
        }
    }

    private static async Task<string> FingerprintAsync(HttpContext http, AnswerSeal seal)
    {
        http.Request.EnableBuffering();
        using var hash = seal.BeginFingerprint();
        hash.AppendData(Encoding.UTF8.GetBytes($"{http.Request.Method} {http.Request.Path}{http.Request.QueryString}\n"));
        var buffer = new byte[8 << 10];
        while (await http.Request.Body.ReadAsync(buffer, http.RequestAborted) is > 0 and var read) hash.AppendData(buffer, 0, read);
        http.Request.Body.Position = 0;
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
