using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Xml;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Holdfast.Vault.Backends;

/// <summary>A vault in a bucket of S3, or of a server that speaks its language. Objects are named as restic names them.</summary>
/// <remarks>One request a file: packs are far below the 5 GiB that one may have. A request that fails is not repeated here (<see cref="RetryingBackend"/>).</remarks>
public sealed class S3Backend : IVaultBackend
{
    // An upload is given up after the stall timeout and the time that its bytes take on a very slow line.
    private const int SlowestBytesPerSecond = 16 << 10;

    private readonly VaultUrl.S3 _url;
    private readonly VaultConnectOptions _options;
    private readonly VaultLayout _layout;
    private readonly S3Connection _connection;

    /// <summary>The vault in a bucket; nothing is asked of it yet.</summary>
    /// <exception cref="HoldfastException"><c>vault.credentials-missing</c>, <c>vault.authority-invalid</c>.</exception>
    public S3Backend(VaultUrl.S3 url, VaultConnectOptions options)
    {
        (_url, _options) = (url, options);
        _layout = new(url.Prefix);
        string? Variable(string name) => options.Environment(name) is { Length: > 0 } value ? value : null;
        if (Variable("AWS_ACCESS_KEY_ID") is not { } id || Variable("AWS_SECRET_ACCESS_KEY") is not { } secret)
        {
            throw new HoldfastException(ErrorKind.Invalid, "vault.credentials-missing", $"No S3 credentials are set for {url}.", "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For jobs, add a login to the registered vault.");
        }

        AWSCredentials credentials = Variable("AWS_SESSION_TOKEN") is { } token ? new SessionAWSCredentials(id, secret, token) : new BasicAWSCredentials(id, secret);
        var endpoint = S3Endpoint.Initial(url.Endpoint, Variable("AWS_DEFAULT_REGION") ?? Variable("AWS_REGION"));
        _connection = new(endpoint, credentials, HttpTransport.Handler(options));
    }

    /// <inheritdoc/>
    public string Location => _url.ToString();

    /// <inheritdoc/>
    public int WritesAtOnce => 3;

    /// <inheritdoc/>
    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        var isThere = await CallAsync(async token =>
        {
            await _connection.Client.ListObjectsV2Async(new() { BucketName = _url.Bucket, MaxKeys = 1, Prefix = KeyOf("config") }, token);
            return true;
        }, refused => refused.ErrorCode == "NoSuchBucket" ? false : throw Refused(refused), 0, cancellationToken);
        if (!isThere)
        {
            await CallAsync(token => _connection.Client.PutBucketAsync(_url.Bucket, token),
                refused => refused.ErrorCode is "BucketAlreadyOwnedByYou" ? new PutBucketResponse() : throw Refused(refused), 0, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task SaveAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        // An object is there whole or not at all, and what has the same name has the same content; only the config must not be replaced.
        var isConfig = file.Kind == VaultFileKind.Config;
        if (isConfig && await LengthAsync(file, cancellationToken) is not null) throw BackendErrors.Exists(this, file);
        // The condition decides between two who make the vault at once. Some servers know none; then the look above has to do.
        if (!await TryPutAsync(file, content, onlyNew: isConfig, cancellationToken)) await TryPutAsync(file, content, onlyNew: false, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<byte[]> LoadAsync(VaultFile file, CancellationToken cancellationToken) => CallGuardedAsync(async guard =>
    {
        using var answer = await _connection.Client.GetObjectAsync(_url.Bucket, KeyOf(file), guard.Token);
        if (answer.ContentLength > Array.MaxLength) throw HttpBody.TooLong(this, file, answer.ContentLength);
        var content = new byte[answer.ContentLength];
        await FillAsync(file, answer, content, guard);
        return content;
    }, refused => throw NotGiven(file, refused), 0, cancellationToken);

    /// <inheritdoc/>
    public Task ReadAsync(VaultFile file, long offset, Memory<byte> buffer, CancellationToken cancellationToken) => buffer.IsEmpty
        ? Task.CompletedTask
        : CallGuardedAsync(async guard =>
        {
            using var answer = await _connection.Client.GetObjectAsync(new() { BucketName = _url.Bucket, Key = KeyOf(file), ByteRange = new(offset, offset + buffer.Length - 1) }, guard.Token);
            if (answer.ContentLength < buffer.Length) throw BackendErrors.TooShort(this, file, offset + buffer.Length);
            if (answer.ContentLength > buffer.Length) throw BackendErrors.Unreachable(this, $"the server returned {answer.ContentLength} bytes of {file} instead of {buffer.Length}.");
            await FillAsync(file, answer, buffer, guard);
            return true;
        }, refused => refused.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable ? throw BackendErrors.TooShort(this, file, offset + buffer.Length)
            : throw NotGiven(file, refused), 0, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<VaultFileEntry> ListAsync(VaultFileKind kind, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (kind == VaultFileKind.Config)
        {
            if (await LengthAsync(VaultFile.Config, cancellationToken) is { } length) yield return new(VaultFile.Config, length);
            yield break;
        }

        // All pages before the first entry is given away: what breaks off can then be asked for again.
        var entries = new List<VaultFileEntry>();
        string? next = null;
        do
        {
            var after = next;
            var page = await CallAsync<ListObjectsV2Response>(token => _connection.Client.ListObjectsV2Async(new() { BucketName = _url.Bucket, Prefix = KeyOf(new VaultFile(kind, "").ToString()), ContinuationToken = after }, token),
                refused => throw Refused(refused), 0, cancellationToken);
            // The SDK reads any XML, such as a proxy's status page, as an empty listing.
            if (page is { IsTruncated: null, Name: null }) throw BackendErrors.Unreachable(this, "its response is not a bucket listing.");
            foreach (var found in page.S3Objects ?? [])
            {
                if (found is not { Key: { } key, Size: >= 0 and var length }) throw BackendErrors.Unreachable(this, "its listing has an object without a name or a length.");
                var name = key[(key.LastIndexOf('/') + 1)..];
                var isCold = found.StorageClass?.Value is "GLACIER" or "DEEP_ARCHIVE";
                if (VaultLayout.IsName(name)) entries.Add(new(new(kind, name), length) { IsCold = isCold });
            }

            next = page.IsTruncated == true ? page.NextContinuationToken : null;
            // A listing that is taken for whole and is not would show packs as lost.
            if (page.IsTruncated == true && (next is null || next == after)) throw BackendErrors.Unreachable(this, "its listing is truncated and has no valid continuation token.");
        }
        while (next is not null);
        foreach (var entry in entries) yield return entry;
    }

    /// <inheritdoc/>
    public Task<long?> LengthAsync(VaultFile file, CancellationToken cancellationToken) => CallAsync<long?>(
        async token => await HeadAsync(file, token),
        refused => IsMissing(refused) ? default(long?) : throw Refused(refused), 0, cancellationToken);

    /// <inheritdoc/>
    public bool KeepsDeletedFiles { get; private set; }

    /// <inheritdoc/>
    public async Task RemoveAsync(VaultFile file, CancellationToken cancellationToken)
    {
        var reply = await CallAsync(
            token => _connection.Client.DeleteObjectAsync(_url.Bucket, KeyOf(file), token),
            refused => IsMissing(refused) ? new DeleteObjectResponse() : throw Refused(refused, isWrite: true),
            0, cancellationToken);
        if (bool.TryParse(reply.DeleteMarker, out var isMarker) && isMarker) KeepsDeletedFiles = true;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _connection.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<long> HeadAsync(VaultFile file, CancellationToken token)
    {
        try
        {
            return (await _connection.Client.GetObjectMetadataAsync(_url.Bucket, KeyOf(file), token)).ContentLength;
        }
        catch (AmazonS3Exception refused) when (refused.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden)
        {
            // A response to HEAD has no body, so only GET reveals the cause. The content is not read.
            using var answer = await _connection.Client.GetObjectAsync(_url.Bucket, KeyOf(file), token);
            return answer.ContentLength;
        }
    }

    private async Task FillAsync(VaultFile file, GetObjectResponse answer, Memory<byte> buffer, StallGuard guard)
    {
        guard.Progress();
        if (await HttpBody.FillAsync(answer.ResponseStream, buffer, guard) < buffer.Length)
            throw HttpBody.CutOff(this, file);
    }

    // False when the server knows no conditions.
    private async Task<bool> TryPutAsync(VaultFile file, ReadOnlyMemory<byte> content, bool onlyNew, CancellationToken cancellationToken)
    {
#pragma warning disable CA5351 // A transfer checksum that buckets with Object Lock require, not a security measure.
        var checksum = Convert.ToBase64String(MD5.HashData(content.Span));
#pragma warning restore CA5351
        return await CallAsync(async token =>
        {
            using var body = new ReadOnlyMemoryStream(content);
            await _connection.Client.PutObjectAsync(new()
            {
                BucketName = _url.Bucket,
                Key = KeyOf(file),
                InputStream = body,
                MD5Digest = checksum,
                AutoCloseStream = false,
                UseChunkEncoding = false,
                ContentType = "application/octet-stream",
                IfNoneMatch = onlyNew ? "*" : null,
            }, token);
            return true;
        }, refused => refused.StatusCode switch
        {
            HttpStatusCode.NotImplemented when onlyNew => false,
            HttpStatusCode.PreconditionFailed or HttpStatusCode.Conflict when onlyNew => throw BackendErrors.Exists(this, file),
            _ => throw Refused(refused, isWrite: true),
        }, content.Length, cancellationToken);
    }

    private string KeyOf(VaultFile file) => _layout.PathOf(file).TrimStart('/');

    private string KeyOf(string name) => _url.Prefix.Length == 0 ? name : $"{_url.Prefix}/{name}";

    private static bool IsMissing(AmazonS3Exception refused) => refused.StatusCode == HttpStatusCode.NotFound && refused.ErrorCode != "NoSuchBucket";

    private Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, Func<AmazonS3Exception, T> refused, int bytes, CancellationToken cancellationToken) =>
        CallGuardedAsync(guard => call(guard.Token), refused, bytes, cancellationToken);

    /// <summary>Asks, and gives up when nothing moves for too long.</summary>
    /// <param name="call">Asks, and tells the guard of progress where an answer is long.</param>
    /// <param name="refused">What the server's refusal means.</param>
    /// <param name="bytes">How many bytes are sent, of whose progress nobody tells.</param>
    /// <param name="cancellationToken">Gives it up.</param>
    private async Task<T> CallGuardedAsync<T>(Func<StallGuard, Task<T>> call, Func<AmazonS3Exception, T> refused, int bytes, CancellationToken cancellationToken)
    {
        using var guard = new StallGuard(_options.StallTimeout + TimeSpan.FromSeconds(bytes / SlowestBytesPerSecond), _options.Time, cancellationToken);
        try
        {
            return await _connection.SendAsync(() => call(guard));
        }
        catch (AmazonS3Exception answer) when (answer.StatusCode != 0)
        {
            return refused(answer);
        }
        catch (AmazonServiceException answer) when (answer.StatusCode >= HttpStatusCode.MultipleChoices)
        {
            throw Refused(answer);
        }
        catch (S3Connection.WrongRegionException wrong)
        {
            throw S3Errors.WrongRegion(this, wrong.Message, wrong);
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw BackendErrors.Unreachable(this, "the transfer stalled.", late);
        }
        catch (Exception error) when (Inner<AuthenticationException>(error) is { } untrusted)
        {
            throw BackendErrors.Untrusted(this, untrusted.Message, error);
        }
        catch (IOException error)
        {
            throw BackendErrors.Fault(this, error.Message, error);
        }
        catch (Exception error) when (error is AmazonClientException or AmazonServiceException or HttpRequestException)
        {
            throw BackendErrors.Unreachable(this, error.Message, error);
        }
        catch (Exception error) when (error is XmlException or FormatException or OverflowException)
        {
            throw BackendErrors.Unreachable(this, $"its response is not valid S3: {error.Message}", error); // The SDK lets through what its parser says.
        }
    }

    private HoldfastException NotGiven(VaultFile file, AmazonS3Exception answer) => IsMissing(answer) ? BackendErrors.Missing(this, file)
        : answer.ErrorCode == "InvalidObjectState" ? BackendErrors.Unreadable(this, file, "it is in an archive storage class and must be restored first", answer)
        : answer.StatusCode == HttpStatusCode.InternalServerError || answer.ErrorCode == "SlowDownRead" // MinIO's EIO.
            ? BackendErrors.Fault(this, S3Errors.Cause(answer), answer)
        : Refused(answer);

    private HoldfastException Refused(AmazonServiceException answer, bool isWrite = false) =>
        S3Errors.Translate(this, answer, isWrite);

    private static T? Inner<T>(Exception? error)
        where T : Exception
    {
        for (; error is not null; error = error.InnerException)
        {
            if (error is T found) return found;
        }

        return null;
    }
}
