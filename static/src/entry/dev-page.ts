import "../dev/page";
