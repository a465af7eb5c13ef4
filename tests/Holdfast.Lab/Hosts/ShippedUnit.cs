namespace Holdfast.Lab.Hosts;

/// <summary>Reads the shipped systemd unit, so that lab hosts run the leash as installed hosts do.</summary>
public static class ShippedUnit
{
    /// <summary>
    /// Gets the leash's options. They let it reboot the machine: use them only in
    /// <see cref="LabOptions.ProductCommand"/>, whose supervisor refuses to run outside a lab host's PID namespace.
    /// </summary>
    public static IReadOnlyList<string> LeashOptions { get; } = ReadLeashOptions();

    private static string[] ReadLeashOptions()
    {
        using var unit = new StreamReader(typeof(ShippedUnit).Assembly.GetManifestResourceStream("holdfast.service")!);
        var start = unit.ReadToEnd()
            .Split('\n')
            .Single(line => line.StartsWith("ExecStart=", StringComparison.Ordinal));
        return [.. start.Split(' ').Skip(1).TakeWhile(argument => argument != "--")];
    }
}
