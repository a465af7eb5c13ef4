using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Amazon.Runtime;
using Amazon.S3;

namespace Holdfast.Vault.Backends;

/// <summary>The SDK client for a bucket. Switches to the bucket's region when the server names another one.</summary>
/// <remarks>Endpoint, region and credentials are always explicit, so the SDK never queries instance metadata.</remarks>
internal sealed class S3Connection(S3Endpoint initial, AWSCredentials credentials, HttpMessageHandler transport)
    : IDisposable
{
    // A replaced client stays open until the end, because requests may still be using it.
    private readonly ConcurrentDictionary<S3Endpoint, Lazy<AmazonS3Client>> _clients = [];
    private volatile S3Endpoint _endpoint = initial;

    /// <summary>Gets the client for the region known so far.</summary>
    public AmazonS3Client Client => _clients.GetOrAdd(_endpoint, endpoint => new(() => CreateClient(endpoint))).Value;

    /// <summary>Runs a request that uses <see cref="Client"/>, and repeats it once if the region was wrong.</summary>
    /// <exception cref="WrongRegionException">The server rejected the region that it had named.</exception>
    public async Task<T> SendAsync<T>(Func<Task<T>> request)
    {
        try
        {
            return await request();
        }
        catch (WrongRegionException wrong)
        {
            _endpoint = _endpoint.InRegion(wrong.Region);
            return await request();
        }
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
            client.Value.Dispose();
        transport.Dispose();
    }

    private AmazonS3Client CreateClient(S3Endpoint endpoint) =>
        new(
            credentials,
            new AmazonS3Config
            {
                ServiceURL = endpoint.Address.ToString(),
                IgnoreConfiguredEndpointUrls = true,
                ForcePathStyle = true,
                AuthenticationRegion = endpoint.Region,
                DefaultConfigurationMode = DefaultConfigurationMode.Standard, // Auto would query instance metadata.
                MaxErrorRetry = 0,
                HttpClientFactory = new SharedTransport(new RegionCheck(endpoint.Region, transport)),
                // Many servers reject the SDK's default checksums. Uploads carry Content-MD5 instead.
                RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
                ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            }
        );

    /// <summary>The server says that the bucket is in another region.</summary>
    internal sealed class WrongRegionException(string region) : Exception($"the server expects region {region}")
    {
        public string Region => region;
    }

    // Runs below the SDK, whose own region detection works only for AWS.
    private sealed class RegionCheck(string signedFor, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        private const int MaxErrorBytes = 1 << 20;

        private static bool IsMd5(string text) => text.Length == 32 && text.All(char.IsAsciiHexDigit);

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            var response = await base.SendAsync(request, cancellationToken);

            // The SDK decodes an ETag as an MD5 sum, and crashes on one that is none.
            if (response.Headers.NonValidated.TryGetValues("ETag", out var tag) && !IsMd5(tag.ToString().Trim('"')))
                response.Headers.Remove("ETag");
            if (response.StatusCode is not (HttpStatusCode.MovedPermanently or HttpStatusCode.BadRequest))
                return response;

            try
            {
                await response.Content.LoadIntoBufferAsync(MaxErrorBytes, cancellationToken);
                var body = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken));
                var header = response.Headers.TryGetValues("x-amz-bucket-region", out var all) ? all.First() : null;
                var region = S3Endpoint.RegionIn(header, body);
                return region is null || region == signedFor ? response : throw new WrongRegionException(region);
            }
            catch
            {
                response.Dispose();
                throw;
            }
        }
    }

    private sealed class SharedTransport(HttpMessageHandler handler) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
            new(handler, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }
}
