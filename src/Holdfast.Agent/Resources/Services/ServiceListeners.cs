using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Processes;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Finds the TCP sockets on which a unit listens, as <c>address:port</c>.</summary>
internal static partial class ServiceListeners
{
    private static readonly TimeSpan ListLimit = TimeSpan.FromSeconds(10);

    public static async Task<string[]> FindAsync(
        ServiceUnit unit,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        string[] options = ["--no-header", "--listening", "--tcp", "--numeric", "--processes"];
        var sockets = unit.IsActive ? await Tool.RunAsync("ss", options, ListLimit, time, cancellationToken) : null;
        return
        [
            .. from socket in Listener().Matches(sockets?.Output ?? "")
            where socket.Groups["pid"].Captures.Any(pid => Systemd.Contains(unit, pid.Value) == true)
            let address = socket.Groups["address"].Value.Replace("*", "0.0.0.0", StringComparison.Ordinal)
            where IPEndPoint.TryParse(address, out _)
            select address,
        ];
    }

    [GeneratedRegex(@"^LISTEN +\d+ +\d+ +(?<address>\S+) (?:.*?pid=(?<pid>\d+))+", RegexOptions.Multiline)]
    private static partial Regex Listener();
}
