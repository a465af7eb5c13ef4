namespace Holdfast.Blocks.Scsi;

/// <summary>Why a command failed: a sense key with its additional sense code and qualifier (SPC-4, 4.5).</summary>
internal sealed record Sense(byte Key, ushort Code)
{
    private const byte MediumError = 3;
    private const byte HardwareError = 4;
    private const byte IllegalRequest = 5;
    private const byte UnitAttention = 6;
    private const byte DataProtect = 7;
    private const byte AbortedCommand = 11;
    private const byte MiscompareKey = 14;

    public static readonly Sense None = new(0, 0);
    public static readonly Sense WriteError = new(MediumError, 0x0C00);
    public static readonly Sense UnrecoveredReadError = new(MediumError, 0x1100);
    public static readonly Sense InternalTargetFailure = new(HardwareError, 0x4400);
    public static readonly Sense InvalidFieldInInformationUnit = new(IllegalRequest, 0x0E03);
    public static readonly Sense ParameterListLengthError = new(IllegalRequest, 0x1A00);
    public static readonly Sense InvalidOperationCode = new(IllegalRequest, 0x2000);
    public static readonly Sense LbaOutOfRange = new(IllegalRequest, 0x2100);
    public static readonly Sense InvalidFieldInCdb = new(IllegalRequest, 0x2400);
    public static readonly Sense LogicalUnitNotSupported = new(IllegalRequest, 0x2500);
    public static readonly Sense InvalidFieldInParameterList = new(IllegalRequest, 0x2600);
    public static readonly Sense InvalidRelease = new(IllegalRequest, 0x2604);
    public static readonly Sense SavingParametersNotSupported = new(IllegalRequest, 0x3900);
    public static readonly Sense InsufficientRegistrationResources = new(IllegalRequest, 0x5504);
    public static readonly Sense PowerOnOrReset = new(UnitAttention, 0x2900);
    public static readonly Sense DeviceReset = new(UnitAttention, 0x2903);
    public static readonly Sense ReservationsPreempted = new(UnitAttention, 0x2A03);
    public static readonly Sense ReservationsReleased = new(UnitAttention, 0x2A04);
    public static readonly Sense RegistrationsPreempted = new(UnitAttention, 0x2A05);
    public static readonly Sense SpaceAllocationFailed = new(DataProtect, 0x2707);
    public static readonly Sense ProtocolServiceCrcError = new(AbortedCommand, 0x4705);

    public int? Information { get; private init; }

    public static Sense Miscompare(int offset) => new(MiscompareKey, 0x1D00) { Information = offset };

    public byte[] ToFixedFormat()
    {
        var data = new byte[18];
        data[0] = (byte)(Information is null ? 0x70 : 0xF0);
        data[2] = Key;
        data.Set32(3, Information ?? 0);
        data[7] = (byte)(data.Length - 8);
        data.Set16(12, Code);
        return data;
    }
}
