using System.Globalization;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Hosts;

public sealed partial class LabHost
{
    /// <summary>Gets its address on <c>eth1</c>; null when the lab has no second network.</summary>
    public string? SecondAddress => _lab.Options.SecondSubnet is { } subnet ? $"{subnet}{10 + _number}" : null;

    private string SecondPort => $"s{_number}";

    private string[] Ports => SecondAddress is null ? [Port] : [Port, SecondPort];

    /// <summary>Switches the carrier of <c>eth1</c> off or on, as a restarting switch does.</summary>
    public Task SetSecondCarrierAsync(bool on)
    {
        _lab.HasFault |= !on;
        return _lab.SwitchAsync($"link set {SecondPort} {(on ? "up" : "down")}");
    }

    /// <summary>Pulls the cable at the switch. The host's side keeps its carrier, so only silence tells. Returns when it took effect.</summary>
    public async Task<TimeSpan> PullCableAsync()
    {
        _lab.HasFault = true;
        await _lab.SwitchAsync($"link set {Port} nomaster");
        IsPlugged = false;
        return BootClock.Now;
    }

    /// <summary>Plugs the cable in again. Returns when it took effect.</summary>
    public async Task<TimeSpan> PlugCableAsync()
    {
        await _lab.SwitchAsync($"link set {Port} master br0");
        IsPlugged = true;
        return BootClock.Now;
    }

    /// <summary>Loses every frame of one direction, ARP included, without either side being told. Replaces an earlier loss.</summary>
    public async Task<TimeSpan> DropAsync(OneWay direction)
    {
        await _lab.FilterAsync(Port, direction);
        return BootClock.Now;
    }

    /// <summary>Ends the loss and plugs the cable in.</summary>
    public async Task<TimeSpan> HealAsync()
    {
        await _lab.FilterAsync(Port, lost: null);
        return IsPlugged ? BootClock.Now : await PlugCableAsync();
    }

    private async Task ConnectAsync()
    {
        _network = NetNamespace.Create();
        var hardware = string.Create(CultureInfo.InvariantCulture, $"02:48:46:00:00:{_number:x2}"); // The same after every boot, as a real card has it.
        await _lab.SwitchAsync($"link add {Port} type veth peer name eth0 address {hardware} netns {_network.Path}");
        await LabNetwork.ConfigureAsync(_network, "link set lo up", Address.Contains(':', StringComparison.Ordinal) ? $"addr add {Address}/64 dev eth0 nodad" : $"addr add {Address}/24 dev eth0", "link set eth0 up");
        await _lab.SwitchAsync(IsPlugged ? [$"link set {Port} master br0", $"link set {Port} up"] : [$"link set {Port} up"]);
        if (SecondAddress is not null)
        {
            await _lab.SwitchAsync($"link add {SecondPort} type veth peer name eth1 address 02:48:46:00:01:{_number:x2} netns {_network.Path}", $"link set {SecondPort} master br1 up");
            await LabNetwork.ConfigureAsync(_network, $"addr add {SecondAddress}/24 dev eth1", "link set eth1 up");
        }
    }

    private async Task DisconnectAsync()
    {
        if (_network is null)
        {
            return;
        }

        await _lab.SwitchAsync([.. Ports.Select(port => $"link delete {port}")]);
        _network.Dispose();
        _network = null;
    }
}
