using Holdfast.Configuration;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary>How a verification job boots an image.</summary>
/// <param name="MemoryBytes">The guest's memory; null for the default.</param>
public sealed record BootSettings(
    string? ExpectedText,
    TimeSpan Timeout,
    long? MemoryBytes,
    string Firmware,
    string DiskBus
)
{
    public const string TextHint = "Use 1 to 200 printable ASCII characters.";
    public const string TimeoutHint = "Use a duration from 1s to 24h.";

    public static TimeSpan DefaultTimeout => TimeSpan.FromMinutes(10);

    internal static IReadOnlyList<PropertyRule> Properties { get; } =
    [
        Text(
            "boot",
            "With on, a verification job also boots the image in an isolated VM and keeps a screenshot. The guest "
                + "passes if it shuts down when the power button is pressed. The default is off."
        ),
        Text(
            "boot-expect",
            "Text that the guest must print on its serial port, such as 'login:'. It replaces the power button test."
        ),
        Text("boot-timeout", "How long the guest may take to boot, from 1s to 24h. The default is 10m."),
        Text("boot-memory", "The guest's memory, from 16M to 4T. The default is 2G."),
        Text("boot-firmware", "The guest's firmware: auto, bios or uefi. The default is auto."),
        Text("boot-disk-bus", "The guest's disk controller: sata, virtio, scsi or nvme. The default is sata."),
    ];

    public static bool IsValidText(string text) =>
        text.Length <= 200 && !string.IsNullOrWhiteSpace(text) && text.All(one => one is >= ' ' and <= '~');

    public static bool IsValidTimeout(TimeSpan timeout) =>
        timeout >= TimeSpan.FromSeconds(1) && timeout <= TimeSpan.FromDays(1);

    /// <summary>Returns null unless <c>boot</c> is on.</summary>
    public static BootSettings? Read(JobOptionsReader reader)
    {
        if (!reader.Switch("boot"))
        {
            reader.RefuseAny("needs 'boot: on'.", [.. Properties.Skip(1).Select(rule => rule.Name)]);
            return null;
        }

        var (timeout, memory) = (DefaultTimeout, 0L);
        Check("boot-expect", IsValidText, TextHint);
        Check("boot-timeout", text => Durations.TryParse(text, out timeout) && IsValidTimeout(timeout), TimeoutHint);
        Check(
            "boot-memory",
            text => ByteSize.TryParse(text, out memory) && memory is >= 16L << 20 and <= 4L << 40,
            "Use a size from 16M to 4T."
        );
        Check("boot-firmware", text => text is "auto" or "bios" or "uefi", "Use auto, bios or uefi.");
        Check(
            "boot-disk-bus",
            text => text is "sata" or "virtio" or "scsi" or "nvme",
            "Use sata, virtio, scsi or nvme."
        );
        return new(
            reader.Text("boot-expect"),
            timeout,
            reader.Has("boot-memory") ? memory : null,
            reader.Text("boot-firmware") ?? "auto",
            reader.Text("boot-disk-bus") ?? "sata"
        );

        void Check(string key, Func<string, bool> isValid, string hint)
        {
            if (reader.Text(key) is { } text && !isValid(text))
                reader.Refuse(key, $"is '{text}'. {hint}");
        }
    }
}
