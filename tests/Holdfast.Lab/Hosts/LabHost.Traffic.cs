using System.Globalization;

namespace Holdfast.Lab.Hosts;

public sealed partial class LabHost
{
    /// <summary>Gets how many bytes the host has received from the lab's network since it was powered on.</summary>
    public long ReceivedBytes =>
        File.ReadLines($"/proc/{InitId}/net/dev")
            .Select(line => line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields[0] == "eth0")
            .Sum(fields => long.Parse(fields[1], CultureInfo.InvariantCulture));
}
