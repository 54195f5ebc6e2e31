using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>The properties of Certificate Transparency.</summary>
internal static class TransparencyProperties
{
    public static Property ForgeryDetection { get; } = new(
        "Transparency",
        "If a browser accepts a forged certificate, somebody finds the forgery or catches the log cheating.",
        "A forgery stays hidden");

    public static Property NoFalseAlarm { get; } = new(
        "No false alarm", "Nobody accuses an honest log of cheating.", "An honest log is called a liar");

    public static Property NoFalseReport { get; } = new(
        "No false report",
        "The owner reports only certificates that are forged.",
        "The owner reports a genuine certificate");

    public static Property Availability { get; } = new(
        "Availability", "A browser accepts a certificate that has a log's promise.", "The browser opens no page",
        PropertyKind.Liveness);

    public static Property TimelyMerge { get; } = new(
        "Maximum merge delay",
        "An honest log adds each promised certificate within a day.",
        "The log breaks its promise");
}
