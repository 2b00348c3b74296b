import "../files/worker";
