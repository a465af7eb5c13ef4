using System.Text.RegularExpressions;

namespace Holdfast.Vault.Backends;

/// <summary>Where S3 requests are sent, and the region they are signed for.</summary>
internal sealed partial record S3Endpoint(Uri Address, string Region)
{
    private const string DefaultRegion = "us-east-1";

    /// <summary>The first endpoint to try. The region in an AWS host name overrides the configured one.</summary>
    public static S3Endpoint Initial(Uri address, string? configuredRegion)
    {
        if (AwsHost().Match(address.Host).Groups["region"] is { Success: true } named)
            return new(address, named.Value);

        var endpoint = new S3Endpoint(address, DefaultRegion);
        return configuredRegion is null or DefaultRegion ? endpoint : endpoint.InRegion(configuredRegion);
    }

    /// <summary>The endpoint for a bucket in another region. Only AWS's public host names change with it.</summary>
    public S3Endpoint InRegion(string region)
    {
        if (AwsHost().Match(Address.Host) is not { Success: true } aws || !RegionName().IsMatch(region))
            return this with { Region = region };

        var host = $"{aws.Groups["service"]}.{region}.{aws.Groups["domain"]}";
        return new(new UriBuilder(Address) { Host = host }.Uri, region);
    }

    /// <summary>The region that an error response names in its header or XML body, if it is a valid name.</summary>
    public static string? RegionIn(string? header, string body)
    {
        var region = header ?? RegionElement().Match(body).Groups[1].Value;
        return RegionName().IsMatch(region) ? region : null;
    }

    [GeneratedRegex(
        @"^(?<service>s3(-fips)?(\.dualstack)?)([.-](?<region>[a-z]{2}(-[a-z]+)+-[0-9]+))?"
            + @"\.(?<domain>amazonaws\.com(\.cn)?)\z"
    )]
    private static partial Regex AwsHost();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9_-]{0,62}\z")]
    private static partial Regex RegionName();

    [GeneratedRegex("<Region>([^<]*)</Region>")]
    private static partial Regex RegionElement();
}
