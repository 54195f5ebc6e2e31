using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>The properties of Certificate Transparency.</summary>
internal static class TransparencyProperties
{
    public static Property Detected { get; } = new(
        "Transparency",
        "If a browser accepts a forged certificate, somebody finds the forgery or catches the log cheating.",
        "A forgery stays hidden");

    public static Property NoFalseAlarm { get; } = new(
        "No false alarm", "Nobody accuses an honest log of cheating.", "An honest log is called a liar");

    public static Property MergedInTime { get; } = new(
        "Maximum merge delay",
        "An honest log adds each promised certificate within a day.",
        "The log breaks its promise");
}
